package io.murmuration.core.log;

import io.murmuration.core.model.time.Deadline;

/**
 * Decides how far the log may run ahead of one {@link Refill}, as a fraction of what the leader can retain. The
 * fraction rises with the download, so that the room lasts until its end. It then falls by half of what the follower
 * acknowledges, so that the follower gains ground. Not thread-safe.
 */
final class RefillAllowance {
    /** For how long a refill counts as making progress after its last step, in T. */
    static final long PROGRESS_TIMEOUTS = 4;

    private static final int DOUBLINGS_MAX = 6;
    private static final double AT_START = 0.25;

    /** The rest is for the writes that {@link WriteThrottle} always admits. */
    private static final double AT_END = 0.75;

    private long snapshot;
    private double downloaded;
    private double allowed;
    private long stallsAt = Deadline.NEVER;
    private boolean overflowed;

    /** Each download in a row that was in vain doubles the time for a step, such as the whole installation. */
    private int doublings;

    /** Records the fraction of a snapshot that the follower has. Repeated and late requests are no progress. */
    void pulled(long index, double fraction, LogState state, long now) {
        if (index > snapshot) {
            boolean inVain = overflowed && downloaded == 1;
            doublings = inVain ? Math.min(DOUBLINGS_MAX, doublings + 1) : 0;
            snapshot = index;
            downloaded = 0;
            allowed = AT_START;
            stallsAt = Deadline.NEVER;
            overflowed = false;
            if (inVain) {
                advanced(index, state, now);
            }
        }
        if (index == snapshot && fraction > downloaded) {
            advanced(index, state, now);
            allowed += Math.max(0, AT_END - allowed) * (fraction - downloaded) / (1 - downloaded);
            downloaded = fraction;
        }
    }

    /** Records that the follower's match index has risen. */
    void matched(long before, long match, LogState state, long now) {
        // The report that the snapshot has arrived may be late or lost.
        pulled(snapshot, 1, state, now);
        long from = Math.min(match, Math.max(before, snapshot));
        advanced(from, state, now);
        long bytes = state.tail().bytesAfter(from) - state.tail().bytesAfter(match);
        allowed -= bytes / 2.0 / state.limits().retainableBytes(from);
        if (allowed <= 0) {
            // It lags because its answers take long, which fewer writes do not change.
            allowed = AT_END;
        }
    }

    /** Records a step of a follower that needs the entries after an index. Writers owe nothing for a stall. */
    void advanced(long index, LogState state, long now) {
        if (!makesProgress(now)) {
            double used =
                    (double) state.tail().bytesAfter(index) / state.limits().retainableBytes(index);
            allowed = Math.max(allowed, used);
        }
        stallsAt = Deadline.after(
                now, (PROGRESS_TIMEOUTS << doublings) * state.settings().timeoutNanos());
    }

    /** Records that the leader has given up the entries that the follower needs. */
    void overflowed() {
        overflowed = true;
    }

    /** How many bytes may be appended while the follower needs the entries after the pin. It can be negative. */
    long bytesLeft(long pin, LogState state, long now) {
        if (!makesProgress(now) || pin < state.tail().base().index()) {
            return Long.MAX_VALUE;
        }
        return (long) (allowed * state.limits().retainableBytes(pin))
                - state.tail().bytesAfter(pin);
    }

    private boolean makesProgress(long now) {
        return stallsAt != Deadline.NEVER && !Deadline.due(stallsAt, now);
    }
}
