package io.murmuration.machine;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rule for idempotency keys. Below feature level 5, it also applies to the keys of timers and effects.
 *
 * @since 0.2.0
 */
public final class Keys {
    /** The maximum length of a key, in characters. */
    public static final int LENGTH_MAX = 256;

    private static final ThreadLocal<Boolean> RESTRICTED = ThreadLocal.withInitial(() -> false);

    private Keys() {}

    /**
     * Checks a key.
     *
     * @param key the key
     * @return whether it has 1 to {@link #LENGTH_MAX} characters, and is valid Unicode
     * @since 0.3.0
     */
    public static boolean isValid(@Nullable String key) {
        return key != null && !key.isEmpty() && key.length() <= LENGTH_MAX && unpairedSurrogate(key) < 0;
    }

    /**
     * Runs a fold as a group below feature level 5 does: an {@link Action} with an invalid key throws. The fold may
     * catch that exception, so an old log replays to the same state only under this rule.
     *
     * @param fold runs on this thread
     * @param <T> the type of its result
     * @return its result
     * @since 0.3.0
     */
    public static <T> T restricted(Supplier<T> fold) {
        Boolean before = RESTRICTED.get();
        RESTRICTED.set(true);
        try {
            return fold.get();
        } finally {
            RESTRICTED.set(before);
        }
    }

    static void requireForAction(@Nullable String key) {
        if (key == null || (!isValid(key) && RESTRICTED.get())) {
            requireValid(key);
        }
    }

    /**
     * Validates a key.
     *
     * @param key the key
     * @throws IllegalArgumentException if it is null, empty or too long, or has an unpaired surrogate
     */
    public static void requireValid(@Nullable String key) {
        if (key == null || key.isEmpty() || key.length() > LENGTH_MAX) {
            throw new IllegalArgumentException("A key must have 1 to " + LENGTH_MAX + " characters, but this one "
                    + (key == null ? "is null." : "has " + key.length() + "."));
        }
        int at = unpairedSurrogate(key);
        if (at >= 0) {
            throw new IllegalArgumentException(
                    "A key must be valid Unicode, but this one has an unpaired surrogate at position " + at + ".");
        }
    }

    static int unpairedSurrogate(String key) {
        for (int at = 0; at < key.length(); ) {
            int point = key.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return at;
            }
            at += Character.charCount(point);
        }
        return -1;
    }
}
