package io.murmuration.machine;

import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import java.util.Objects;
import java.util.Optional;

/**
 * An applied command and its outcome, which are the same on every node.
 *
 * <p>It does not include the state, because retaining every state would take unbounded memory. To derive the state at
 * each index, start from a state with a known index and apply the later commands: {@code machine.apply(state,
 * changed.command(), changed.meta()).state()} is the state that every node had at that index.
 *
 * <p>The commands of timers, effect results and version upgrades are included. A command that was rejected because its
 * fold threw is not.
 *
 * @param meta the entry's index, term and log time, as passed to the fold
 * @param command the command
 * @param outcome the fold's result
 */
public record Changed(Meta meta, Command<?> command, Outcome outcome) {
    /** Rejects null components. */
    public Changed {
        Objects.requireNonNull(meta);
        Objects.requireNonNull(command);
        Objects.requireNonNull(outcome);
    }

    /**
     * Returns the command's log index.
     *
     * @return the index; later commands have higher indices, which are not always consecutive
     */
    public long index() {
        return meta.index();
    }

    /**
     * {@return the command that another entity has sent with {@link Applied#request}, if this entry applies one} Then
     * {@link #command} is an internal wrapper, and the outcome lacks the reply, which goes to the sender.
     */
    public Optional<Command<?>> requested() {
        return RequestOrAnswer.in(command) instanceof Request<?> request
                ? Optional.of((Command<?>) request.command())
                : Optional.empty();
    }

    /** The result of a fold. */
    public sealed interface Outcome {}

    /**
     * The command was applied and produced a reply.
     *
     * @param reply the fold's reply, of the type that the command declares; an empty {@code Optional} for a
     *     {@code Command<Void>}
     */
    public record Replied(Object reply) implements Outcome {
        /** Rejects a null reply. */
        public Replied {
            Objects.requireNonNull(reply);
        }
    }

    /**
     * The fold rejected the command with {@link Applied#rejected}. The state may still have changed.
     *
     * @param reason the reason that the fold gave
     */
    public record Rejected(String reason) implements Outcome {
        /** Rejects a null reason. */
        public Rejected {
            Objects.requireNonNull(reason);
        }
    }

    /**
     * The command took effect, but its reply is unavailable because it is too large or cannot be encoded.
     *
     * @param why a sentence that gives the cause
     */
    public record ReplyLost(String why) implements Outcome {
        /** Rejects a null cause. */
        public ReplyLost {
            Objects.requireNonNull(why);
        }
    }
}
