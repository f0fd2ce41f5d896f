package io.murmuration.machine;

/**
 * The number of rows in a {@link RowRange}.
 *
 * @param value that number, or a lower bound of it
 * @param exact false if counting has stopped at its limit, so that the range has more rows
 */
public record RowCount(long value, boolean exact) {
    /** The most rows that one group or shard counts. */
    public static final int LIMIT_MAX = 100_000;
}
