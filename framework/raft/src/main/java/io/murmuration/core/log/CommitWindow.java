package io.murmuration.core.log;

/**
 * Limits the leader's uncommitted entries to what the disks and links handle in a short time. Only the part of the
 * latency that grows with the entries counts, because a fixed delay is best met with large batches. It lasts for one
 * term. Not thread-safe.
 */
final class CommitWindow {
    /** The latency of this many entries is taken for the fixed delay. */
    private static final int FEW_ENTRIES = 16;

    private final long target;
    private int limit = Integer.MAX_VALUE;
    private long fixedNanos = Long.MAX_VALUE;

    /** The end of the batch that is being timed, or 0. */
    private long timed;

    private long appendedAt;
    private long entries;

    // The first of the consecutive measurements that have lowered the limit.
    private long slowEntries;
    private long slowNanos;

    CommitWindow(long electionTimeoutNanos) {
        this.target = electionTimeoutNanos / 2;
    }

    /** How many entries the next batch may have. */
    int room(long uncommitted) {
        return (int) Math.max(0, limit - uncommitted);
    }

    void appended(long last, long commit, long now) {
        if (timed == 0) {
            timed = last;
            entries = last - commit;
            appendedAt = now;
        }
    }

    void committed(long commit, long now) {
        if (timed == 0 || commit < timed) {
            return;
        }
        timed = 0;
        long nanos = now - appendedAt;
        boolean fewerDidNotHelp = entries <= 0.7 * slowEntries && nanos >= 0.85 * slowNanos;
        fixedNanos = entries <= FEW_ENTRIES || fewerDidNotHelp ? nanos : Math.min(fixedNanos, nanos);
        limit = Math.max(FEW_ENTRIES, (int) (entries * (target + 2.0 * fixedNanos) / Math.max(1, nanos - fixedNanos)));
        if (limit >= entries) {
            slowEntries = 0;
        } else if (slowEntries == 0) {
            slowEntries = entries;
            slowNanos = nanos;
        }
    }
}
