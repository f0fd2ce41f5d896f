package io.murmuration.actor;

import io.murmuration.machine.Command;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Decides which values of a handler's stage complete its effect. Any other may hide a failure, as an HTTP response
 * does, or a command, as an {@code Optional} does. The compiler cannot check this, because {@code Void}, {@link Done}
 * and {@link Command} have no common supertype but {@code Object}.
 */
public final class HandlerResults {
    /** How to correct a handler, as a sentence. */
    public static final String REMEDY = "Let the handler fail its stage unless the work is done, and otherwise complete"
            + " with the command itself, or with null, as thenAccept does.";

    private HandlerResults() {}

    /**
     * Says what is wrong with a value, as a clause about the handler, or returns null if it completes the effect. The
     * clause names only the value's class, because the value may hold secrets.
     */
    public static @Nullable String whyInvalid(@Nullable Object value) {
        return value == null || value instanceof Done || value instanceof Command<?>
                ? null
                : "completed with a " + value.getClass().getTypeName() + " instead of null, Done or a command";
    }
}
