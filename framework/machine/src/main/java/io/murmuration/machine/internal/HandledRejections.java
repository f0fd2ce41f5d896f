package io.murmuration.machine.internal;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the command of a fold that has read the rejection of {@code Rows.call} and gone on. Its author expects the
 * result to be stored, but the rejection discards it, and without a caller nobody would learn of that.
 */
public final class HandledRejections {
    /** Stored. Exports and reshardings treat such a timer like any result that is set aside. */
    private static final String TIMER_PREFIX = "//result/received/";

    private static final class Handled extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        Handled(String message) {
            super(message);
        }
    }

    private HandledRejections() {}

    /** Fails the dry run of such a fold. */
    public static RuntimeException refusal(String command, String entity, @Nullable String reason) {
        String message = "The fold of " + command + " went on after a rejection of Rows.call, which discards all that"
                + " it has done. Use Rows.tryCall to handle a rejection, or reject the command. Its entity is "
                + entity + ", and the rejection was: " + reason;
        return Refusals.of(message, new Handled(message));
    }

    /** Whether a fold has failed with a {@link #refusal}. */
    public static boolean isCauseOf(@Nullable Throwable thrown) {
        return thrown != null && thrown.getCause() instanceof Handled;
    }

    /**
     * Turns a command from another shard into a timer that is due, which can be set aside. The entry that does so also
     * records its receipt, so the sender goes on and a second copy is a duplicate.
     */
    public static <S, R> Applied<S, R> keep(S state, Command<?> command, Meta meta) {
        return new Applied<S, R>(state, null, null, null, List.of())
                .schedule(TIMER_PREFIX + meta.id(), Duration.ZERO, command);
    }
}
