package io.murmuration.core.apply.rows;

import java.util.List;

/**
 * A page of the timers or effects that are rows, for an operator.
 *
 * @param total how many are pending
 * @param more whether another page follows
 */
public record RowPage<T>(int total, List<Item<T>> items, boolean more) {
    /** A page also ends once its rows have this size. */
    static final int BYTES_MAX = 2 << 20;

    /**
     * A timer or an effect.
     *
     * @param ahead for an effect, how many of its key are delivered before it
     */
    public record Item<T>(T value, long sequence, int ahead) {}
}
