package io.murmuration.machine;

import java.util.Locale;

/**
 * The number of rows in a {@link RowRange}, or a lower bound of it.
 *
 * @param value how many rows were counted
 * @param exact false if counting has stopped at its limit, so that the range has more rows
 */
public record RowCount(long value, boolean exact) {
    /** The most rows that one group or shard counts. */
    public static final int LIMIT_MAX = 100_000;

    /**
     * {@return the number of rows in the range}
     *
     * @throws IllegalStateException unless the count is {@link #exact}
     */
    @Override
    public long value() {
        if (!exact) {
            throw new IllegalStateException(String.format(
                    Locale.ROOT,
                    "The count has stopped at %,d rows, and the range has more. Call atLeast() if a lower bound is"
                            + " enough. Otherwise raise the limit of Rows.count, up to %,d, or keep a total.",
                    value,
                    LIMIT_MAX));
        }
        return value;
    }

    /** {@return how many rows were counted, which is a lower bound unless the count is {@link #exact}} */
    public long atLeast() {
        return value;
    }
}
