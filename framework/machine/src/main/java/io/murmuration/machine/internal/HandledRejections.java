package io.murmuration.machine.internal;

import org.jspecify.annotations.Nullable;

/**
 * Keeps the command of a fold that has read the rejection of {@code Rows.call} and gone on, or that returns actions
 * with its own rejection after a call. Its author expects the result to be stored, but the rejection discards it, and
 * without a caller nobody would learn of that.
 */
public final class HandledRejections {
    private static final class Handled extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        Handled(String message) {
            super(message);
        }
    }

    private HandledRejections() {}

    /** Fails the dry run of a fold that has gone on. */
    public static RuntimeException refusal(String command, String entity, @Nullable String reason) {
        String message = "The fold of " + command + " went on after a rejection of Rows.call, which discards all that"
                + " it has done. Use Rows.tryCall to handle a rejection, or reject the command. Its entity is "
                + entity + ", and the rejection was: " + reason;
        return Refusals.of(message, new Handled(message));
    }

    /** Fails the dry run of a fold that returns rows or actions with its own rejection. */
    public static RuntimeException refusalOfOwn(String command, String entity, @Nullable String reason) {
        String message = "The fold of " + command + " rejected its command after a call, which discards the"
                + " rows and actions that it returned. To keep them, use Rows.tryCall and accept the command. Otherwise"
                + " reject it without them. Its entity is " + entity
                + ", and the rejection was: " + reason;
        return Refusals.of(message, new Handled(message));
    }

    /** Whether a fold has failed with one of these refusals. */
    public static boolean isCauseOf(@Nullable Throwable thrown) {
        return thrown != null && thrown.getCause() instanceof Handled;
    }
}
