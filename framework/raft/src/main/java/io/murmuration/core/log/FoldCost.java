package io.murmuration.core.log;

import io.murmuration.core.model.time.Deadline;

/**
 * Tells a leader that has become slow from one that has more load: under load, each entry costs no more than usual. It
 * outlasts the term, because the leadership may return to a node that is still slow. On the hot path. Not thread-safe.
 */
final class FoldCost {
    /** Slow entries cost this many times the usual. A machine that is merely short of CPU stays below that. */
    private static final int SLOW_FACTOR = 16;

    /** Below this cost, the measurement says more about the scheduler than about the folds. */
    private static final long SLOW_NANOS_MIN = 1_000_000;

    /** For how many election timeouts the folds must be slow, while callers are refused. */
    static final int SLOW_TIMEOUTS = 20;

    /** Fewer entries say too little about the usual cost. */
    private static final int SAMPLE_ENTRIES_MIN = 16;

    private final long unit;

    /** The entries of earlier terms are not measured, because their results may be in the log. */
    private long measuredTo;

    // The current period, which takes at least 2 T.
    private long periodFrom;
    private long entries;
    private long nanos;

    /** The geometric mean of an entry's cost in recent periods, or 0. A few slow periods barely move it. */
    private double usual;

    private long slowSince = Deadline.NEVER;
    private long slowEntries;

    FoldCost(long electionTimeoutNanos) {
        this.unit = electionTimeoutNanos;
    }

    /** A term begins with the entry at this index. */
    void leads(long firstIndex, long now) {
        measuredTo = firstIndex;
        slowSince = Deadline.NEVER;
        beginPeriod(now);
    }

    /**
     * Takes the time that the Machine has spent on folds since its last report.
     *
     * @param sinceRefusal the time since a command was last refused as too late, or -1
     * @return once in each period after the folds have long been slow, the time between two applied entries; else 0
     */
    long applied(long index, long busyNanos, long sinceRefusal, long now) {
        if (index <= measuredTo) {
            return 0;
        }
        entries += index - measuredTo;
        nanos += busyNanos;
        measuredTo = index;
        boolean refuses = sinceRefusal >= 0 && sinceRefusal < 4 * unit;
        if (now - periodFrom < 2 * unit || (entries < SAMPLE_ENTRIES_MIN && !refuses)) {
            return 0;
        }
        double cost = Math.max(1, (double) nanos / entries);
        boolean slow = usual > 0 && cost >= Math.max(SLOW_NANOS_MIN, SLOW_FACTOR * usual);
        if (!slow || !refuses) {
            // Work that stays costly without harm becomes the usual within minutes.
            usual = usual == 0 ? cost : usual * Math.pow(cost / usual, slow ? 1.0 / 256 : 1.0 / 8);
            slowSince = Deadline.NEVER;
        } else if (slowSince == Deadline.NEVER || now - periodFrom > SLOW_TIMEOUTS / 2 * unit) {
            slowSince = now;
            slowEntries = 0;
        } else {
            slowEntries += entries;
        }
        beginPeriod(now);
        return slowSince != Deadline.NEVER && now - slowSince >= SLOW_TIMEOUTS * unit
                ? (now - slowSince) / slowEntries
                : 0;
    }

    private void beginPeriod(long now) {
        periodFrom = now;
        entries = 0;
        nanos = 0;
    }
}
