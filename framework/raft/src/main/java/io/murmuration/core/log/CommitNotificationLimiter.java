package io.murmuration.core.log;

import io.murmuration.core.model.time.Deadline;

/**
 * Allows a leader to send new commit indexes at once to a follower on which callers wait. Their rate is limited,
 * because under load the next entries carry the index soon enough, and extra messages would cost throughput.
 */
final class CommitNotificationLimiter {
    private static final long INTERVAL_NANOS = 4_000_000;
    private static final long BURST_NANOS = 8 * INTERVAL_NANOS;

    private long until = Deadline.NEVER;
    private long paidUntil;

    /** Allows messages up to this time. */
    void extend(long to, long now) {
        paidUntil = until == Deadline.NEVER ? now - BURST_NANOS : paidUntil;
        until = to;
    }

    /** Counts a message, or returns false if none is allowed now. */
    boolean take(long now) {
        if (until == Deadline.NEVER || Deadline.due(until, now) || paidUntil - now > 0) {
            return false;
        }
        paidUntil = now - Math.min(now - paidUntil, BURST_NANOS) + INTERVAL_NANOS;
        return true;
    }
}
