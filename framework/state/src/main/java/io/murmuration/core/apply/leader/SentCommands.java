package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.Action;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the effects that are commands for another entity or shard, and finds those that no receiver can log. An
 * encoded size depends on the release, so only a leader's dry runs and deliveries may act on it.
 *
 * @param received returns the command that the receiver of an effect logs, or null if a handler takes the effect
 * @param bytesMax the size of the largest command
 */
public record SentCommands(Function<Object, @Nullable Object> received, int bytesMax) {
    /** The default and the maximum of {@code murmuration.command-bytes-max}. */
    public static final int BYTES_MAX = 128 << 10;

    /** For a machine that sends commands only to other groups. */
    public static SentCommands relayed(int bytesMax) {
        return new SentCommands(SentCommands::largestAttempt, bytesMax);
    }

    /** For any machine. A command with a handler of the application is an ordinary effect. */
    public static SentCommands of(StateMachine<?> machine, Predicate<Object> hasHandler, int bytesMax) {
        boolean entities = machine.options().entities();
        return new SentCommands(
                effect -> entities
                                && effect instanceof Command<?>
                                && (effect instanceof RequestOrAnswer<?> || !hasHandler.test(effect))
                        ? effect
                        : largestAttempt(effect),
                bytesMax);
    }

    /** A relayed effect as a full sender delivers it, or null for any other effect. */
    public static @Nullable Object largestAttempt(Object effect) {
        return effect instanceof Relayed<?> relayed ? relayed.withSenderFill(Integer.MAX_VALUE) : null;
    }

    /** Says why a command that a fold has sent could never be delivered, or returns null. */
    @Nullable
    String whyTooLarge(List<ManagedTables.Prepared> actions, Codec codec) {
        for (int at = 0; at < actions.size(); at++) {
            ManagedTables.Prepared each = actions.get(at);
            if (each.value() != null && each.action() instanceof Action.Emit emit) {
                if (each.value().size() > bytesMax / 2
                        && RequestOrAnswer.in(emit.effect()) instanceof Request<?> request) {
                    return String.format(
                            Locale.ROOT,
                            "The command was not applied, because it requests a %s of %,d bytes, which exceeds"
                                    + " half of murmuration.command-bytes-max (%,d). Send several smaller requests.",
                            request.commandType().getSimpleName(),
                            each.value().size(),
                            bytesMax);
                }
                // The logged form differs by little, so most commands need no second encoding.
                Object command = each.value().size() > bytesMax / 2 ? received.apply(emit.effect()) : null;
                String excess = command == null ? null : excess(command, codec);
                if (excess != null) {
                    return "The command was not applied, because it sends " + excess
                            + (RequestOrAnswer.in(emit.effect()) == null
                                    ? ". Send several smaller commands."
                                    : ". Return a smaller reply.");
                }
            }
        }
        return null;
    }

    /** Says why a stored effect cannot be delivered, and what to do; null if it can be, or is not a sent command. */
    public @Nullable String whyUndeliverable(Object effect, Encoded stored, Codec codec) {
        boolean large = stored.size() > bytesMax / 2 && received.apply(effect) != null;
        String excess = large ? excess(effect, codec) : null;
        if (excess == null) {
            return null;
        }
        return "A fold has sent " + excess + ". "
                + (codec.encodeForLog(effect).size() <= BYTES_MAX
                        ? "Raise that setting on all nodes."
                        : "It can never be delivered. Discard it with "
                                + Remedy.named(Remedy.discardEffect("ID"), "NAME") + ", and make its"
                                + " change with smaller commands.");
    }

    private @Nullable String excess(Object logged, Codec codec) {
        int size = codec.encodeForLog(logged).size();
        Object command = logged instanceof Relayed<?> relayed ? Objects.requireNonNull(relayed.command()) : logged;
        return size <= bytesMax
                ? null
                : String.format(
                        Locale.ROOT,
                        "a %s of %,d bytes, which exceeds murmuration.command-bytes-max (%,d)",
                        command instanceof Response<?, ?> answer
                                ? "reply to " + answer.commandType().getSimpleName()
                                : Request.unwrap(command).getClass().getSimpleName(),
                        size,
                        bytesMax);
    }

    /** Whether a stored effect is a sent command. */
    public boolean includes(Encoded effect, Codec codec) {
        return received.apply(codec.decode(effect)) != null;
    }
}
