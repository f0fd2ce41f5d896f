package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.Slowness;
import io.murmuration.core.model.HandOverStep.AnswersSlowly;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.Fitness;

/**
 * Decides when a leader that answers slowly lets another voter try, and finds out whether it was right to. If the
 * successor is slow too and commits no faster, the cause is the group's work. This node then makes no further trial
 * while that work lasts, unless its own rate halves. Outlasts the term. Not thread-safe.
 */
final class SuccessorTrial {
    /** For how many election timeouts a leader fails its callers before a trial, and the successor is observed. */
    private static final int TRIAL_TIMEOUTS = 20;

    /** For how many a leader is slow before a trial, if it answers all callers or probably meets a peak. */
    private static final int SLOW_TIMEOUTS = 120;

    /** For how many a leader is slow before a trial, if the last one has shown that this node was the cause. */
    private static final int RELAPSE_TIMEOUTS = 4;

    /** For how many that is remembered. It outlasts the longest time for which a node is unfit. */
    private static final int BLAMED_TIMEOUTS = 1_200;

    /** How many lie between the trials of a node's groups, if the next one fails its callers, and if it does not. */
    private static final int FAILING_PAUSE_TIMEOUTS = 120;

    private static final int SLOW_PAUSE_TIMEOUTS = 960;

    /** How many times as fast a successor must commit if it is slow too. */
    private static final double GAIN_MIN = 1.25;

    /** Below this share of the former rate, a successor that is not slow may merely have less to do. */
    private static final double LOAD_MIN = 0.9;

    /** By how many standard deviations two rates of arrival may differ, and still count as equal. */
    private static final double DEVIATIONS = 2.5;

    /** In a peak, a leader commits at least this share of the former rate, and this many entries in T. */
    private static final double PEAK_SHARE_MIN = 0.8;

    private static final int PEAK_ENTRIES_MIN = 20;

    private final long timeout;
    private final FormerRate formerRate;

    // The trial: the term in which this node gave way, and its report.
    private long term;
    private AnswersSlowly before = new AnswersSlowly(0, 0, 0, 0);

    // When the observation begins, the commit index then, and whether a successor was slow in its second half.
    private long observedFrom = Deadline.NEVER;
    private long commit;
    private boolean successorIsSlow;

    private long futileUntil = Deadline.NEVER;
    private long blamedUntil = Deadline.NEVER;

    SuccessorTrial(long timeout) {
        this.timeout = timeout;
        this.formerRate = new FormerRate(timeout);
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
        boolean isPeak = formerRate.shareOf(report.intervalNanos()) >= PEAK_SHARE_MIN
                && report.intervalNanos() * PEAK_ENTRIES_MIN <= timeout;
        return (fails && !isPeak) || report.slowNanos() >= SLOW_TIMEOUTS * timeout;
    }

    /** For how long after its last trial, in any group, a node makes no other for this report. */
    long pause(AnswersSlowly report) {
        return (report.failingNanos() > 0 ? FAILING_PAUSE_TIMEOUTS : SLOW_PAUSE_TIMEOUTS) * timeout;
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

    /** The leader, which may be this node, says that it is slow. A shorter latency alone must be under half. */
    void leaderIsSlow(Slowness slow, boolean isSelf, long now) {
        if (isSelf && slow != Slowness.DELAYED_ANSWERS) {
            formerRate.discardPeriod();
        }
        if (slow == Slowness.DELAYED_ANSWERS && before.failingNanos() > 0) {
            return;
        }
        futileUntil = holds(futileUntil, now) ? remembered(now) : Deadline.NEVER;
        successorIsSlow |= observedFrom != Deadline.NEVER && now - observedFrom >= TRIAL_TIMEOUTS / 2 * timeout;
    }

    /** Once the trial is over, tells the node whether it was the cause. */
    void judge(Fitness node, long currentTerm, long commitIndex, long now) {
        formerRate.committed(commitIndex, now);
        commit = holds(observedFrom, now) ? commitIndex : commit;
        if (observedFrom == Deadline.NEVER || now - observedFrom < TRIAL_TIMEOUTS * timeout) {
            return;
        }
        long entries = commitIndex - commit;
        double gain = (double) entries * before.intervalNanos() / (now - observedFrom);
        observedFrom = Deadline.NEVER;
        if (currentTerm == term) {
            return;
        }
        // A leader that serves all callers commits at the rate of their arrival, which differs by chance.
        double chance = before.failingNanos() > 0
                ? 1
                : StrictMath.exp(DEVIATIONS * Math.sqrt(1.0 / before.entries() + 1.0 / Math.max(1, entries)));
        boolean blamed = gain >= (successorIsSlow ? GAIN_MIN * chance : LOAD_MIN / chance);
        blamedUntil = blamed ? Deadline.after(now, BLAMED_TIMEOUTS * timeout) : Deadline.NEVER;
        futileUntil = successorIsSlow && !blamed ? remembered(now) : Deadline.NEVER;
        if (blamed || successorIsSlow) {
            node.blameUntil(blamedUntil);
        }
        if (!blamed) {
            node.withdraw(this);
        }
    }

    private static boolean holds(long until, long now) {
        return until != Deadline.NEVER && !Deadline.due(until, now);
    }

    private long remembered(long now) {
        return Deadline.after(now, SlowLeaders.REMEMBERED_TIMEOUTS * timeout);
    }
}
