package io.murmuration.core.log;

import io.murmuration.core.model.flow.FlightTime;

/**
 * Limits the leader's unapplied entries to what its Machine folds in a short time. The rest waits in the queue, from
 * which a command can still be refused. It lasts for one term. Not thread-safe.
 */
final class FoldWindow {
    /** The limit until folds have been measured. */
    private static final int INITIAL_ENTRIES = 32;

    /** One entry is replicated while the other is folded. */
    private static final int ENTRIES_MIN = 2;

    private final long unit;
    private final FlightTime untilCommitted = new FlightTime();
    private final FlightTime untilApplied = new FlightTime();

    /** The time that the waiting folds may take. */
    private long target;

    // Decaying sums.
    private double nanos;
    private double entries = INITIAL_ENTRIES;

    /** The entries of earlier terms are not measured, because their results may be in the log. */
    private long measuredTo;

    private boolean full;

    FoldWindow(long electionTimeoutNanos, long firstIndex) {
        this.unit = electionTimeoutNanos;
        this.target = unit / 5;
        this.nanos = (double) target;
        this.measuredTo = firstIndex;
    }

    /** How many entries the next batch may have. Those that are being replicated do not occupy the Machine. */
    int room(long unapplied) {
        double fitting = (target + 2 * untilCommitted.nanos()) * entries / Math.max(1, nanos);
        int limit = Math.max(ENTRIES_MIN, (int) fitting);
        full = unapplied >= limit;
        return full ? 0 : (int) Math.min(limit - unapplied, limit / 2);
    }

    /** Whether the last batch found no room. */
    boolean isFull() {
        return full;
    }

    /** A batch that starts at this index leaves the queue, for its dry run or for the log. */
    void began(long index, long now) {
        untilApplied.began(index, now);
    }

    void appended(long index, long now) {
        untilCommitted.began(index, now);
    }

    void committed(long index, long now) {
        var unused = untilCommitted.ended(index, now);
    }

    /** The Machine has spent this time on folds and dry runs since its last report. */
    void applied(long index, long busyNanos, long now) {
        if (index <= measuredTo) {
            return;
        }
        double kept = 1 / (1.25 + 10.0 * busyNanos / unit);
        nanos = nanos * kept + busyNanos;
        entries = entries * kept + (index - measuredTo);
        measuredTo = index;
        if (untilApplied.ended(index, now)) {
            // Busy groups take turns on the node's threads, so each must take shorter ones.
            boolean slow = untilApplied.nanos() - 2 * untilCommitted.nanos() > unit;
            target = slow ? Math.max(unit / 25, target / 2) : Math.min(unit / 5, target + target / 4);
        }
    }

    /** The time from leaving the queue to being applied. */
    long latency() {
        return untilApplied.nanos();
    }
}
