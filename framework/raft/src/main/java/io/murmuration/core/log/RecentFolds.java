package io.murmuration.core.log;

/**
 * Measures what applying an entry has lately cost this replica, in any role. A new leader sizes its first batches by
 * it, because the commands in the log can no longer be refused. On the hot path. Not thread-safe.
 */
final class RecentFolds {
    private static final double KEPT = 0.75;

    private long measuredTo;

    // Decaying sums.
    private double nanos;
    private double count;

    /** The Machine has spent this time on folds since its last report. */
    void applied(long index, long busyNanos) {
        nanos = KEPT * nanos + busyNanos;
        count = KEPT * count + Math.max(0, index - measuredTo);
        measuredTo = index;
    }

    /** The time for one entry, or 0 if it is not known. */
    long entryNanos() {
        return (long) (nanos / Math.max(1, count));
    }
}
