package io.murmuration.core.apply.tables;

import io.murmuration.core.apply.tables.EffectBacklog.QueueSize;

/**
 * Counts items and their bytes by partition in 24 KiB, however many partitions there are. It is a count-min sketch: a
 * result is never too low, and exceeds the truth by about a five-hundredth of the total if all partitions are small. A
 * partition is mistaken for a large one only if it collides with large ones in all four rows. Not thread-safe.
 */
public final class PartitionUse {
    private static final int ROWS = 4;
    private static final int WIDTH_BITS = 9;
    private static final int WIDTH = 1 << WIDTH_BITS;

    // Both are empty until the first item is added.
    private int[] counts = {};
    private long[] bytes = {};

    public PartitionUse copy() {
        PartitionUse copy = new PartitionUse();
        copy.counts = counts.clone();
        copy.bytes = bytes.clone();
        return copy;
    }

    public void clear() {
        counts = new int[0];
        bytes = new long[0];
    }

    /** Adds an item of this size, or with -1 subtracts it. */
    public void add(String partition, int sign, long size) {
        if (counts.length == 0) {
            counts = new int[ROWS * WIDTH];
            bytes = new long[ROWS * WIDTH];
        }
        long hash = hashOf(partition);
        for (int row = 0; row < ROWS; row++) {
            counts[cell(hash, row)] += sign;
            bytes[cell(hash, row)] += sign * size;
        }
    }

    public QueueSize of(String partition) {
        if (counts.length == 0) {
            return new QueueSize(0, 0);
        }
        long hash = hashOf(partition);
        int count = Integer.MAX_VALUE;
        long size = Long.MAX_VALUE;
        for (int row = 0; row < ROWS; row++) {
            count = Math.min(count, counts[cell(hash, row)]);
            size = Math.min(size, bytes[cell(hash, row)]);
        }
        return new QueueSize(count, size);
    }

    /**
     * The totals that would remain if no partition held more than this. Partitions that share a cell count as one, so
     * the result is never too high.
     */
    public QueueSize totalUpTo(int countMax, long bytesMax) {
        int count = 0;
        long size = 0;
        for (int row = 0; row < counts.length / WIDTH; row++) {
            int rowCount = 0;
            long rowSize = 0;
            for (int at = row * WIDTH; at < (row + 1) * WIDTH; at++) {
                rowCount += Math.min(counts[at], countMax);
                rowSize += Math.min(bytes[at], bytesMax);
            }
            count = Math.max(count, rowCount);
            size = Math.max(size, rowSize);
        }
        return new QueueSize(count, size);
    }

    private static int cell(long hash, int row) {
        return row * WIDTH + (int) ((hash >>> (row * WIDTH_BITS)) & (WIDTH - 1));
    }

    private static long hashOf(String partition) {
        long hash = 1;
        for (int at = 0; at <= partition.length(); at++) {
            hash = (hash + (at < partition.length() ? partition.charAt(at) : 0)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }
}
