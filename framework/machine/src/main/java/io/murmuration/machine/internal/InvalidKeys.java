package io.murmuration.machine.internal;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Keys;
import org.jspecify.annotations.Nullable;

/**
 * The two refusals that are results of a fold instead of exceptions. They are stored and sent as rejections, so their
 * reasons serve as error codes, and must never change.
 */
public final class InvalidKeys {
    private static final String RULE = " must have 1 to " + Keys.LENGTH_MAX + " characters of valid Unicode.";

    /** Refuses a command whose own key is invalid. */
    public static final String OF_ENTITY = "The key of an entity" + RULE;

    /** Refuses a command that sends one with an invalid key. */
    public static final String OF_RECEIVER = "The key of the receiving entity" + RULE;

    private InvalidKeys() {}

    /** Whether this is one of the two reasons. */
    public static boolean isReason(@Nullable String reason) {
        return OF_ENTITY.equals(reason) || OF_RECEIVER.equals(reason);
    }

    /** Whether a result is such a refusal, and has no effect. That of a request is not, because it sends an answer. */
    public static boolean isRefusal(Applied<?, ?> result) {
        return isReason(result.reason()) && result.actions().isEmpty();
    }
}
