package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the rows of idempotency keys ahead of their deletion, so that many share one range scan. It is a cache of
 * consecutive positions without their replies, within a small part of the replica's share of the heap. Not thread-safe.
 */
final class OldestKeys {
    private static final int ROWS_MAX = 64;

    /** A scan ends once it has read this much. */
    private static final int BYTES_MAX = 16 << 10;

    /** Even the smallest share reads this many. */
    private static final int ROWS_MIN = 2;

    private static final int PARTS_OF_SHARE = 16;

    /** A record, a string and their references. */
    private static final int ROW_OVERHEAD_BYTES = 96;

    private final ManagedRows rows;
    private final List<Stored> ahead = new ArrayList<>();
    private long heapBytes;

    /**
     * What the deletion of a key needs from its row.
     *
     * @param length the length of the row's value
     */
    record Stored(long position, String key, long elapsedMillis, int length, int replyBytes, boolean superseded) {
        static Stored of(Row row) {
            ManagedState.Key key = RowFormat.key(row.value());
            return new Stored(
                    RowKind.numberIn(row.key(), 1),
                    key.key(),
                    key.elapsedMillis(),
                    row.value().length,
                    IdempotencyKeys.sizeOf(key.reply()),
                    RowFormat.isSuperseded(row.value()));
        }

        long heapBytes() {
            return ROW_OVERHEAD_BYTES + 2L * key.length();
        }

        long next() {
            return position + IdempotencyKeys.sizeOf(key);
        }
    }

    OldestKeys(ManagedRows rows) {
        this.rows = rows;
    }

    long heapBytes() {
        return heapBytes;
    }

    Stored at(long position) {
        int index = indexOf(position);
        return index >= 0 ? ahead.get(index) : Stored.of(rows.get(RowKind.KEY.key(position)));
    }

    void rewritten(Row row) {
        int index = indexOf(RowKind.numberIn(row.key(), 1));
        if (index >= 0) {
            ahead.set(index, Stored.of(row));
        }
    }

    /** The oldest row has been deleted, and these positions remain. Until then, nothing is read ahead. */
    void advance(long first, long end) {
        if (!ahead.isEmpty()) {
            heapBytes -= ahead.remove(0).heapBytes();
        }
        if (ahead.isEmpty()) {
            long heapBytesMax = rows.shareBytes() / PARTS_OF_SHARE;
            int[] bytes = {0};
            rows.scanRange(RowKind.KEY.key(first), RowKind.KEY.key(end), row -> {
                Stored key = Stored.of(row);
                ahead.add(key);
                heapBytes += key.heapBytes();
                bytes[0] += row.value().length;
                return ahead.size() < (heapBytes < heapBytesMax ? ROWS_MAX : ROWS_MIN) && bytes[0] < BYTES_MAX;
            });
        }
    }

    void clear() {
        ahead.clear();
        heapBytes = 0;
    }

    private int indexOf(long position) {
        for (int index = 0; index < ahead.size(); index++) {
            if (ahead.get(index).position() == position) {
                return index;
            }
        }
        return -1;
    }
}
