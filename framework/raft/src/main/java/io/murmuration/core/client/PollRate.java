package io.murmuration.core.client;

import io.murmuration.core.model.time.Deadline;

/**
 * Limits how many long polls are sent in each period. A node may have thousands, and while there is no leader every
 * member refuses each at once, so their retries would crowd out the votes. A refusal drops the limit to one, and each
 * period without any doubles it. Not thread-safe.
 */
final class PollRate {
    private static final long PERIOD_NANOS = 10_000_000;

    /** The limit is at most 256, well below the size of Artery's queue. */
    private static final int DOUBLINGS_MAX = 8;

    private long periodEndsAt = Deadline.NEVER;
    private int doublings = DOUBLINGS_MAX;
    private int sent;

    /** Counts a poll, or returns false if it must wait until {@link #resumeAt}. */
    boolean take(long now) {
        if (periodEndsAt == Deadline.NEVER || Deadline.due(periodEndsAt, now)) {
            long periods = periodEndsAt == Deadline.NEVER ? 0 : 1 + (now - periodEndsAt) / PERIOD_NANOS;
            doublings = (int) Math.min(DOUBLINGS_MAX, doublings + periods);
            periodEndsAt = Deadline.after(now, PERIOD_NANOS);
            sent = 0;
        }
        if (sent >= 1 << doublings) {
            return false;
        }
        sent++;
        return true;
    }

    void refused(long now) {
        doublings = 0;
        periodEndsAt = Deadline.after(now, PERIOD_NANOS);
    }

    long resumeAt() {
        return periodEndsAt;
    }
}
