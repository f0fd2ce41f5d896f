package io.murmuration.core.apply.leader;

import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.Source;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operations that {@link LeaderTasks} needs from its driver. None of them may call back before it returns. */
public interface LeaderPort {
    /** Asks Log to report this node's leadership, now and at every change, to {@link LeaderTasks#leads}. */
    void followLeadership();

    /**
     * Asks Log to append entries if it still leads this term. It may refuse them through {@link LeaderTasks#refused}.
     */
    void append(long term, List<Payload> payloads);

    /**
     * Reserves one of the node's slots for handlers, which the next {@link #deliver} uses. If there is none,
     * {@link LeaderTasks#step} is called when that has changed.
     *
     * @param type the effect's manifest
     */
    default boolean reserveHandler(String type) {
        return true;
    }

    /** Starts an attempt, whose result goes to {@link LeaderTasks#delivered}. */
    void deliver(Attempt attempt);

    /** Gives up an attempt whose result is no longer wanted. */
    void abandon(Attempt attempt);

    /** Runs a job in the background, and passes its result to {@link LeaderTasks#copied}. */
    void copy(Supplier<DryRunCopy> job);

    /** Sends the result of a dry run to Log. */
    void dryRunEnded(DryRun.Result result);

    /** Sends a message to the Machines of the other members, if there are any. */
    default void tellMembers(MachineRpc message) {}

    /** A dry run could not read the entity with this key, or else a timer. */
    default void failedToRead(@Nullable String entity) {}

    /** A fold has failed for a missing or incompatible class, while a quorum runs another release. */
    default void lacksClass(String failure) {}

    /** Logs a problem for the operator. Repeated reports may be dropped. */
    void report(String sentence, @Nullable Throwable cause);

    /**
     * Logs a problem that other reports must not hide. Sentences that are equal up to their first parenthesis are
     * logged once a minute.
     */
    default void warn(String sentence) {}

    /**
     * One attempt to deliver an effect.
     *
     * @param id identifies the attempt within this Machine
     * @param group the id of this group, also if a predecessor has emitted the effect
     * @param number counts this leader's attempts for the effect, from 1
     * @param fill for a relayed effect, its {@code Relayed#senderFill}
     * @param lastError why the previous attempt has failed, as a clause; empty for the first
     * @param performed whether an earlier attempt has ended with a {@link ResultRefused} or an {@link InvalidResult},
     *     so that it must not be given up
     * @param origin what a command for another shard follows from
     */
    record Attempt(
            long id,
            UUID group,
            ManagedState.Effect effect,
            int number,
            long fill,
            String lastError,
            boolean performed,
            Source.Origin origin) {
        public Attempt(
                long id,
                UUID group,
                ManagedState.Effect effect,
                int number,
                long fill,
                String lastError,
                boolean performed) {
            this(id, group, effect, number, fill, lastError, performed, Source.Origin.UNKNOWN);
        }
    }

    /** The handler has performed the effect, but its result cannot be logged. */
    final class ResultRefused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Has no stack trace. */
        public ResultRefused(String why, @Nullable Throwable cause) {
            super(why, cause, false, false);
        }
    }

    /** The handler's value does not show whether it has performed the effect, and a retry would return the same. */
    final class InvalidResult extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Has no stack trace. */
        public InvalidResult(String why) {
            super(why, null, false, false);
        }
    }
}
