package io.murmuration.core.apply.tables;

import io.murmuration.core.apply.tables.EffectBacklog.QueueSize;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts items and their bytes by partition in at most 400 KiB. The count is exact for 4,096 partitions. Further ones
 * share a count-min sketch, whose result is never too low, but too high for a partition that collides with others in
 * all four rows. Not thread-safe.
 */
public final class PartitionUse {
    private static final int EXACT_MAX = 4_096;
    private static final QueueSize NONE = new QueueSize(0, 0);
    private static final int ROWS = 4;
    private static final int WIDTH_BITS = 9;
    private static final int WIDTH = 1 << WIDTH_BITS;

    /** By the hash of the partition. Items from before it had a place here remain in the sketch. */
    private final Map<Long, QueueSize> exact = new HashMap<>();

    // Both are empty until the sketch is needed.
    private int[] counts = {};
    private long[] bytes = {};

    public PartitionUse copy() {
        PartitionUse copy = new PartitionUse();
        copy.exact.putAll(exact);
        copy.counts = counts.clone();
        copy.bytes = bytes.clone();
        return copy;
    }

    public void clear() {
        exact.clear();
        counts = new int[0];
        bytes = new long[0];
    }

    /** Adds an item of this size, or with -1 subtracts it. */
    public void add(String partition, int sign, long size) {
        long hash = hashOf(partition);
        QueueSize own = exact.getOrDefault(hash, NONE);
        QueueSize next = new QueueSize(own.count() + sign, own.bytes() + sign * size);
        if (next.count() > 0 && (own.count() > 0 || exact.size() < EXACT_MAX)) {
            exact.put(hash, next);
            return;
        }
        exact.remove(hash);
        if (!next.equals(NONE)) {
            addToSketch(hash, next);
        }
    }

    private void addToSketch(long hash, QueueSize change) {
        if (counts.length == 0) {
            counts = new int[ROWS * WIDTH];
            bytes = new long[ROWS * WIDTH];
        }
        for (int row = 0; row < ROWS; row++) {
            counts[cell(hash, row)] += change.count();
            bytes[cell(hash, row)] += change.bytes();
        }
    }

    public QueueSize of(String partition) {
        long hash = hashOf(partition);
        QueueSize own = exact.getOrDefault(hash, NONE);
        if (counts.length == 0) {
            return own;
        }
        int count = Integer.MAX_VALUE;
        long size = Long.MAX_VALUE;
        for (int row = 0; row < ROWS; row++) {
            count = Math.min(count, counts[cell(hash, row)]);
            size = Math.min(size, bytes[cell(hash, row)]);
        }
        return new QueueSize(own.count() + count, own.bytes() + size);
    }

    /** The totals that would remain if no partition held more than this. Partitions that share a cell count as one. */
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
        for (QueueSize each : exact.values()) {
            count += Math.min(each.count(), countMax);
            size += Math.min(each.bytes(), bytesMax);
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
