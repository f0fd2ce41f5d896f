package io.murmuration.core.log;

import io.murmuration.core.model.time.Deadline;

/**
 * Lets the leader fold for only three quarters of the time while a member lags behind. That member folds no faster than
 * the leader, so under overload it would never catch up. It lasts for one term. Not thread-safe.
 */
final class FoldPacer {
    /** How far the folds may run ahead of their share, so that a coarse timer costs nothing. */
    private final long slack;

    private boolean lagging;
    private boolean holding;

    /** When the folds so far will have taken no more than their share. */
    private long evenAt;

    FoldPacer(long electionTimeoutNanos) {
        this.slack = electionTimeoutNanos / 10;
    }

    void lagging(boolean any, long now) {
        lagging = any;
        evenAt = now;
    }

    void folded(long busyNanos, long now) {
        evenAt = now + Math.max(evenAt - now + busyNanos, 0) + busyNanos / 3;
    }

    /** Whether the next batch must wait until {@link #resumes}. */
    boolean holdsBack(long now) {
        holding = lagging && evenAt - now > slack;
        return holding;
    }

    boolean resumes(long now) {
        return holding && !holdsBack(now);
    }

    long wakeAt() {
        return holding ? evenAt - slack : Deadline.NEVER;
    }
}
