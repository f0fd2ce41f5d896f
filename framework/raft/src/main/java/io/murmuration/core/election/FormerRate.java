package io.murmuration.core.election;

import io.murmuration.core.model.time.Deadline;

/**
 * Remembers how fast the group committed before this node began to answer slowly, under any leader. Outlasts the term.
 * Not thread-safe.
 */
final class FormerRate {
    private static final int PERIOD_TIMEOUTS = 6;

    private final long periodNanos;
    private long periodFrom = Deadline.NEVER;
    private long periodCommit;

    // In entries per nanosecond. Slowness is reported with a delay, so it may have begun in the last period.
    private double last;
    private double beforeLast;

    FormerRate(long timeout) {
        this.periodNanos = PERIOD_TIMEOUTS * timeout;
    }

    void committed(long index, long now) {
        if (periodFrom != Deadline.NEVER) {
            if (now - periodFrom < periodNanos) {
                return;
            }
            beforeLast = last;
            last = (double) (index - periodCommit) / (now - periodFrom);
        }
        periodFrom = now;
        periodCommit = index;
    }

    /** This node leads and is slow, so the current period does not count. */
    void discardPeriod() {
        periodFrom = Deadline.NEVER;
    }

    /** The share of the former rate that this time between two entries amounts to. */
    double shareOf(long intervalNanos) {
        return 1 / (Math.max(last, beforeLast) * intervalNanos);
    }
}
