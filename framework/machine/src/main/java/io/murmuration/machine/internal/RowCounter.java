package io.murmuration.machine.internal;

import io.murmuration.machine.RowCount;
import io.murmuration.machine.internal.Cells.Cell;

/**
 * Counts the items of a {@link PageScan}, which then reads no row for the entry of an index. Comparing the two is left
 * to pages and to the background check. Not thread-safe.
 */
final class RowCounter implements PageSource.Visitor {
    /** How many items cost a fold or query one of its reads. */
    private static final int ITEMS_PER_READ = 10;

    /** The scan of a table reads its rows, although it decodes none. */
    private static final int BYTES_MAX = 64 << 20;

    private final int limit;
    private final Runnable read;
    private int items;
    private long bytes;
    private boolean exact = true;

    RowCounter(int limit, Runnable read) {
        if (limit < 1) {
            throw Refusals.ofRange("The limit of its count is " + limit + "; " + Refusals.LIMIT_TOO_LOW);
        }
        this.limit = Math.min(limit, RowCount.LIMIT_MAX);
        this.read = read;
        read.run();
    }

    @Override
    public boolean visit(String position, Cell cell, int size) {
        exact = items < limit && bytes < BYTES_MAX;
        if (exact) {
            bytes += cell.stored().length;
            if (items > 0 && items % ITEMS_PER_READ == 0) {
                read.run();
            }
            items++;
        }
        return exact;
    }

    RowCount count() {
        return new RowCount(items, exact);
    }
}
