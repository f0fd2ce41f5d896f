package io.murmuration.machine;

import io.murmuration.machine.internal.Refusals;
import java.util.Objects;
import java.util.Optional;

/**
 * A range of entity keys. Keys are ordered by their Unicode code points, which is the order of their UTF-8 bytes.
 *
 * @param from the lowest key
 * @param until the first key after the range, or empty if there is no upper bound
 * @param limit the most entities in one page; a limit above {@link #LIMIT_MAX} becomes that
 */
public record KeyRange(String from, Optional<String> until, int limit) {
    /** The most entities in one page. */
    public static final int LIMIT_MAX = 1_000;

    private static final int LIMIT_DEFAULT = 100;

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if the limit is not positive, or a bound is not valid Unicode
     */
    public KeyRange {
        requireUnicode(from);
        until.ifPresent(KeyRange::requireUnicode);
        if (limit < 1) {
            throw new IllegalArgumentException(Refusals.INVALID_KEY_LIMIT + limit + "; " + Refusals.LIMIT_TOO_LOW);
        }
        limit = Math.min(limit, LIMIT_MAX);
    }

    /** {@return all keys, in pages of 100} */
    public static KeyRange all() {
        return new KeyRange("", Optional.empty(), LIMIT_DEFAULT);
    }

    /**
     * {@return the keys between two bounds, in pages of 100}
     *
     * @param from the lowest key
     * @param until the first key after the range
     */
    public static KeyRange between(String from, String until) {
        return new KeyRange(from, Optional.of(until), LIMIT_DEFAULT);
    }

    /**
     * {@return the keys that start with a text, in pages of 100}
     *
     * @param prefix the text, which may be empty
     */
    public static KeyRange withPrefix(String prefix) {
        requireUnicode(prefix);
        int[] points = prefix.codePoints().toArray();
        for (int last = points.length - 1; last >= 0; last--) {
            if (points[last] < Character.MAX_CODE_POINT) {
                int next = points[last] + 1;
                points[last] = next == Character.MIN_SURROGATE ? Character.MAX_SURROGATE + 1 : next;
                return between(prefix, new String(points, 0, last + 1));
            }
        }
        return new KeyRange(prefix, Optional.empty(), LIMIT_DEFAULT);
    }

    /**
     * {@return the rest of this range}
     *
     * @param next the {@link Page#next} of the previous page, or empty for the first page
     */
    public KeyRange continuingAt(Optional<String> next) {
        return next.filter(key -> compare(key, from) > 0)
                .map(key -> new KeyRange(key, until, limit))
                .orElse(this);
    }

    /**
     * {@return this range with another page size}
     *
     * @param entities the most entities in one page
     */
    public KeyRange limitedTo(int entities) {
        return new KeyRange(from, until, entities);
    }

    /**
     * Compares two keys in the order of pages, for example to merge the pages of several shards.
     *
     * @param one a key
     * @param other another key
     * @return a negative number, zero or a positive number, as for a comparator
     */
    public static int compare(String one, String other) {
        int at = 0;
        while (at < one.length() && at < other.length()) {
            int point = one.codePointAt(at);
            if (point != other.codePointAt(at)) {
                return Integer.compare(point, other.codePointAt(at));
            }
            at += Character.charCount(point);
        }
        return Integer.compare(one.length(), other.length());
    }

    private static void requireUnicode(String bound) {
        if (Keys.unpairedSurrogate(Objects.requireNonNull(bound, Refusals.INVALID_KEY_BOUND + "is null.")) >= 0) {
            throw new IllegalArgumentException(
                    Refusals.INVALID_KEY_BOUND + "has an unpaired surrogate; use valid Unicode.");
        }
    }
}
