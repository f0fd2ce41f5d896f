package io.murmuration.core.election;

import io.murmuration.core.model.time.Deadline;

/**
 * Finds out whether a leader whose folds had become costly was right to give way. If the group commits no faster
 * afterwards, the cause is its work, and another transfer would not help. Outlasts the term. Not thread-safe.
 */
final class SuccessorTrial {
    /** For how many election timeouts the successor is observed. */
    private static final int TRIAL_TIMEOUTS = 20;

    /** How many times as fast the group must commit under the successor. */
    private static final double GAIN_MIN = 1.5;

    private final long timeout;

    // When this node gave way, its term and commit index then, and the time between two of its entries.
    private long beganAt = Deadline.NEVER;
    private long term;
    private long commit;
    private long interval;

    private long futileUntil = Deadline.NEVER;

    SuccessorTrial(long timeout) {
        this.timeout = timeout;
    }

    /** Records that this leader's folds are costly, and returns whether that is known to be the group's work. */
    boolean isFutile(long now) {
        boolean futile = futileUntil != Deadline.NEVER && !Deadline.due(futileUntil, now);
        futileUntil = futile ? remembered(now) : Deadline.NEVER;
        return futile;
    }

    void begin(long ownTerm, long commitIndex, long intervalNanos, long now) {
        beganAt = now;
        term = ownTerm;
        commit = commitIndex;
        interval = intervalNanos;
    }

    /** Returns true once, if the trial is over and a successor has done no better. */
    boolean fails(long currentTerm, long commitIndex, long now) {
        if (beganAt == Deadline.NEVER || now - beganAt < TRIAL_TIMEOUTS * timeout) {
            return false;
        }
        boolean futile = currentTerm > term && (double) (commitIndex - commit) * interval < GAIN_MIN * (now - beganAt);
        beganAt = Deadline.NEVER;
        futileUntil = futile ? remembered(now) : Deadline.NEVER;
        return futile;
    }

    private long remembered(long now) {
        return Deadline.after(now, SlowLeaders.REMEMBERED_TIMEOUTS * timeout);
    }
}
