package io.murmuration.machine.internal;

import io.murmuration.machine.Keys;
import java.util.Arrays;
import java.util.List;

/** Reads the idempotency keys that {@link Keys#anyOf} combines. */
public final class CombinedKeys {
    private static final String SEPARATOR = "\uFDD0";

    private CombinedKeys() {}

    /**
     * Splits a caller's key, which may contain a result of {@link Keys#anyOf}.
     *
     * @throws IllegalArgumentException if its first spelling is invalid
     */
    public static List<String> spellingsOf(String key) {
        String[] parts = key != null && key.contains(SEPARATOR) ? key.split(SEPARATOR, -1) : null;
        // A prefix, two or three spellings, and a suffix.
        if (parts == null || parts.length < 4 || parts.length > 5) {
            Keys.requireValid(key);
            return List.of(key);
        }
        String suffix = parts[parts.length - 1];
        Keys.requireValid(parts[0] + parts[1] + suffix);
        return Arrays.stream(parts, 1, parts.length - 1)
                .map(spelling -> parts[0] + spelling + suffix)
                .filter(Keys::isValid)
                .distinct()
                .toList();
    }

    /** Like {@link Keys#requireValid}, for a key that may have several spellings. */
    public static void requireValid(String key) {
        var _ = spellingsOf(key);
    }
}
