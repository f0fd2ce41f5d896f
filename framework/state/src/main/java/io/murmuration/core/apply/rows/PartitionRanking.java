package io.murmuration.core.apply.rows;

import java.util.Arrays;
import java.util.TreeSet;

/**
 * Orders partitions by a size, largest first, and those of about equal size by their oldest key. Rounding the sizes
 * saves most writes. Its first rows are cached, so that a lookup does not step over the same deleted rows again. Not
 * thread-safe.
 */
final class PartitionRanking {
    /** A size is rounded down by at most this part. Replay depends on it: never change it. */
    private static final int PARTS = 16;

    private static final int CACHED_MAX = 32;

    private final ManagedRows rows;
    private final byte[] end;
    private final long section;

    /** The keys of all rows before {@link #cachedUntil}. */
    private final TreeSet<byte[]> cached = new TreeSet<>(Arrays::compareUnsigned);

    private byte[] cachedUntil;

    PartitionRanking(ManagedRows rows, long section) {
        this.rows = rows;
        this.section = section;
        this.cachedUntil = KeyPartitions.rowKey(section);
        this.end = KeyPartitions.rowKey(section + 1);
    }

    /** Moves a partition, which is listed under the position of one of its keys, and only with a size above 0. */
    void move(long bytesBefore, long positionBefore, long bytes, long position) {
        if (rounded(bytesBefore) == rounded(bytes) && positionBefore == position) {
            return;
        }
        if (bytesBefore > 0) {
            byte[] key = keyOf(bytesBefore, positionBefore);
            rows.delete(key, ManagedRows.PRESENT.length);
            cached.remove(key);
        }
        if (bytes > 0) {
            byte[] key = keyOf(bytes, position);
            rows.insert(key, ManagedRows.PRESENT);
            if (Arrays.compareUnsigned(key, cachedUntil) < 0 && cached.add(key) && cached.size() > CACHED_MAX) {
                cachedUntil = cached.last();
                cached.remove(cachedUntil);
            }
        }
    }

    /** The position under which the largest partition is listed, or {@link KeyPartitions#NONE}. */
    long first() {
        if (cached.isEmpty()) {
            rows.scanRange(cachedUntil, end, row -> cached.add(row.key()) && cached.size() < CACHED_MAX / 2);
            cachedUntil = cached.size() < CACHED_MAX / 2 ? end : Arrays.copyOf(cached.last(), cached.last().length + 1);
        }
        return cached.isEmpty() ? KeyPartitions.NONE : RowKind.numberIn(cached.first(), 1);
    }

    private byte[] keyOf(long bytes, long position) {
        return KeyPartitions.rowKey(section, Long.MAX_VALUE - rounded(bytes), position);
    }

    private static long rounded(long bytes) {
        return bytes & -Long.highestOneBit(bytes / PARTS | 1);
    }
}
