package io.murmuration.core.apply.rows;

import io.murmuration.core.model.table.Row;

/**
 * The runs of positions whose idempotency keys were evicted before older ones. Expiry passes a run of any length with
 * one read. Not thread-safe.
 */
final class KeyGaps {
    private final ManagedRows rows;
    private long bytes;

    KeyGaps(ManagedRows rows, long bytes) {
        this.rows = rows;
        this.bytes = bytes;
    }

    /** The length of all runs. */
    long bytes() {
        return bytes;
    }

    /** Adds a run, and joins it with its neighbors. */
    void add(long from, long until) {
        Row before = rows.get(KeyPartitions.rowKey(KeyPartitions.GAP_END, from));
        Row after = rows.get(KeyPartitions.rowKey(KeyPartitions.GAP_START, until));
        long start = before.isDeleted() ? from : take(before);
        long end = after.isDeleted() ? until : take(after);
        rows.replace(
                new Row(
                        KeyPartitions.rowKey(KeyPartitions.GAP_START, start),
                        start == from ? Row.DELETED : valueOf(from)),
                valueOf(end));
        rows.replace(
                new Row(KeyPartitions.rowKey(KeyPartitions.GAP_END, end), end == until ? Row.DELETED : valueOf(until)),
                valueOf(start));
        bytes += until - from;
    }

    /** Returns the end of the run that starts at a position, or else that position. */
    long after(long position) {
        Row run = bytes == 0 ? null : rows.get(KeyPartitions.rowKey(KeyPartitions.GAP_START, position));
        return run == null || run.isDeleted() ? position : new RowInput(run.value()).number();
    }

    /** Like {@link #after}, and forgets that run. */
    long pass(long position) {
        long end = after(position);
        if (end != position) {
            rows.delete(new Row(KeyPartitions.rowKey(KeyPartitions.GAP_START, position), valueOf(end)));
            rows.delete(new Row(KeyPartitions.rowKey(KeyPartitions.GAP_END, end), valueOf(position)));
            bytes -= end - position;
        }
        return end;
    }

    private long take(Row row) {
        rows.delete(row);
        return new RowInput(row.value()).number();
    }

    private static byte[] valueOf(long position) {
        return new RowOutput().number(position).finish();
    }
}
