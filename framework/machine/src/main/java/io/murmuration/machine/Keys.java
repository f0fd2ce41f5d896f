package io.murmuration.machine;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rule for idempotency keys. */
public final class Keys {
    /** The maximum length of a key, in characters. */
    public static final int LENGTH_MAX = 256;

    /** {@code CombinedKeys} splits a key at this character. */
    private static final String SEPARATOR = "\uFDD0";

    private static final ThreadLocal<Boolean> RESTRICTED = ThreadLocal.withInitial(() -> false);

    private Keys() {}

    /**
     * Lists the spellings of an HTTP {@code Idempotency-Key} header. {@code abc} and the structured-field string
     * {@code "abc"} (RFC 9651) are one key, and the string's parameters are ignored. Any other value, such as
     * {@code "abc} or {@code ""}, is the key itself. The result never changes, so a fold may depend on it.
     *
     * @param header the header's value
     * @return those of the value, the bare key and the quoted key that are {@linkplain #isValid valid}, in this order
     *     and without duplicates
     */
    public static List<String> spellings(String header) {
        return HeaderSpellings.of(header).filter(Keys::isValid).distinct().toList();
    }

    /**
     * Combines spellings into one idempotency key for {@code ask}, to which you may add a prefix or a suffix. A command
     * is a retry if the group retains any of them. Otherwise the group retains the first, and of three also the second.
     *
     * @param spellings one to three, as from {@link #spellings}
     * @return the key, in which the noncharacter U+FDD0 encloses and separates the spellings
     * @throws IllegalArgumentException if there are none or too many, or one is invalid
     */
    public static String anyOf(List<String> spellings) {
        if (spellings.isEmpty() || spellings.size() > 3) {
            throw new IllegalArgumentException("A key must have 1 to 3 spellings of 1 to " + LENGTH_MAX
                    + " characters, but this one has " + spellings.size() + ".");
        }
        for (String spelling : spellings) {
            requireValid(spelling);
            if (spelling.contains(SEPARATOR)) {
                throw new IllegalArgumentException("A key must not contain the noncharacter U+FDD0. Remove it.");
            }
        }
        return spellings.size() == 1 ? spellings.get(0) : SEPARATOR + String.join(SEPARATOR, spellings) + SEPARATOR;
    }

    /**
     * Checks a key.
     *
     * @param key the key
     * @return whether it has 1 to {@link #LENGTH_MAX} characters, and is valid Unicode
     */
    public static boolean isValid(@Nullable String key) {
        return key != null && !key.isEmpty() && key.length() <= LENGTH_MAX && unpairedSurrogate(key) < 0;
    }

    /**
     * Runs a fold as the replay of an entry from below feature level 5 does: an {@link Action} with an invalid key
     * throws. The fold may catch that exception, so an old log replays to the same state only under this rule.
     *
     * @param fold runs on this thread
     * @param <T> the type of its result
     * @return its result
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
