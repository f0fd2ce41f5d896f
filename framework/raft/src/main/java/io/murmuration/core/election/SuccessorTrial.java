package io.murmuration.core.election;

import io.murmuration.core.model.HandOverStep.AnswersSlowly;
import io.murmuration.core.model.time.Deadline;

/**
 * Decides when a leader that answers slowly lets another voter try, and finds out whether it was right to. If the
 * successor is slow too and commits no faster, the cause is the group's work. This node then makes no further trial
 * while that work lasts, unless its own rate halves. Outlasts the term. Not thread-safe.
 */
final class SuccessorTrial {
    /** For how many election timeouts a leader fails its callers before a trial, and the successor is observed. */
    private static final int TRIAL_TIMEOUTS = 20;

    /** For how many a leader is slow before a trial, if it answers all callers. */
    private static final int SLOW_TIMEOUTS = 120;

    /** For how many a leader is slow before a trial, if the last one has shown that this node was the cause. */
    private static final int RELAPSE_TIMEOUTS = 4;

    /** For how many that is remembered. It outlasts the longest time for which a node is unfit. */
    private static final int BLAMED_TIMEOUTS = 1_200;

    /** How many times as fast a successor must commit if it is slow too. */
    private static final double GAIN_MIN = 1.25;

    /** Below this share of the former rate, a successor that is not slow may merely have less to do. */
    private static final double LOAD_MIN = 0.9;

    private final long timeout;

    // The trial: the term in which this node gave way, and its report.
    private long term;
    private AnswersSlowly before = new AnswersSlowly(0, 0, 0);

    // When the observation begins, the commit index then, and whether a successor was slow in its second half.
    private long observedFrom = Deadline.NEVER;
    private long commit;
    private boolean successorIsSlow;

    private long futileUntil = Deadline.NEVER;
    private long blamedUntil = Deadline.NEVER;

    SuccessorTrial(long timeout) {
        this.timeout = timeout;
    }

    /** Whether this leader should give way. */
    boolean isDue(AnswersSlowly report, long now) {
        if (holds(blamedUntil, now)) {
            return report.slowNanos() >= RELAPSE_TIMEOUTS * timeout;
        }
        boolean fails = report.failingNanos() >= TRIAL_TIMEOUTS * timeout;
        if (holds(futileUntil, now)) {
            // The rate of a leader that serves all callers is that of the load.
            return fails && (before.failingNanos() == 0 || report.intervalNanos() > 2 * before.intervalNanos());
        }
        return fails || report.slowNanos() >= SLOW_TIMEOUTS * timeout;
    }

    /** Any minority may be slow, so in a larger group the first successors get the time to give way as well. */
    void begin(long ownTerm, long commitIndex, AnswersSlowly report, int voters, long now) {
        term = ownTerm;
        commit = commitIndex;
        before = report;
        observedFrom = Deadline.after(now, Math.max(0, (voters - 3) / 2) * (3 * TRIAL_TIMEOUTS / 2 * timeout));
        successorIsSlow = false;
        futileUntil = Deadline.NEVER;
    }

    /** The leader, which may be this node, says that it is slow. */
    void leaderIsSlow(long now) {
        futileUntil = holds(futileUntil, now) ? remembered(now) : Deadline.NEVER;
        successorIsSlow |= observedFrom != Deadline.NEVER && now - observedFrom >= TRIAL_TIMEOUTS / 2 * timeout;
    }

    /** Returns true once, if the trial is over and has not shown that this node was the cause. */
    boolean acquits(long currentTerm, long commitIndex, long now) {
        commit = holds(observedFrom, now) ? commitIndex : commit;
        if (observedFrom == Deadline.NEVER || now - observedFrom < TRIAL_TIMEOUTS * timeout) {
            return false;
        }
        double gain = (double) (commitIndex - commit) * before.intervalNanos() / (now - observedFrom);
        observedFrom = Deadline.NEVER;
        if (currentTerm == term) {
            return false;
        }
        boolean blamed = gain >= (successorIsSlow ? GAIN_MIN : LOAD_MIN);
        blamedUntil = blamed ? Deadline.after(now, BLAMED_TIMEOUTS * timeout) : Deadline.NEVER;
        futileUntil = successorIsSlow && !blamed ? remembered(now) : Deadline.NEVER;
        return !blamed;
    }

    private static boolean holds(long until, long now) {
        return until != Deadline.NEVER && !Deadline.due(until, now);
    }

    private long remembered(long now) {
        return Deadline.after(now, SlowLeaders.REMEMBERED_TIMEOUTS * timeout);
    }
}
