package io.murmuration.core.log;

import io.murmuration.core.model.HandOverStep;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long a leader has served its callers badly. It cannot tell a slow node from load or from costly
 * work: only another leader can show that. It lasts for one term. On the hot path. Not thread-safe.
 */
final class SlowAnswers {
    /** A period that takes longer than this many election timeouts has too few entries to continue a series. */
    private static final int PERIOD_TIMEOUTS_MAX = 10;

    private final long unit;

    /** Where the current period has begun. It takes at least 2 T. */
    private Mark period;

    private long latencyMin = Long.MAX_VALUE;
    private long waitMin = Long.MAX_VALUE;

    // Where the current series of slow and of failing periods have begun.
    private Mark slow;
    private Mark failing;

    // The rate is measured from the older of these, which is 10 to 20 T ago.
    private Mark older;
    private Mark newer;

    private record Mark(long index, long at) {}

    /** The term begins with the entry at this index. */
    SlowAnswers(long electionTimeoutNanos, long firstIndex, long now) {
        this.unit = electionTimeoutNanos;
        this.period = new Mark(firstIndex, now);
        this.slow = period;
        this.failing = period;
        this.older = period;
        this.newer = period;
    }

    /**
     * Takes the Machine's progress, and returns a report at the end of each period that was not fast.
     *
     * @param waited how long the oldest caller has been in the queue
     * @param latency the time from leaving the queue to being applied
     * @param sinceRefusal the time since a command was last refused as too late, or -1
     */
    HandOverStep.@Nullable AnswersSlowly applied(long index, long waited, long latency, long sinceRefusal, long now) {
        if (index <= period.index) {
            return null;
        }
        latencyMin = Math.min(latencyMin, latency);
        waitMin = Math.min(waitMin, waited + latency);
        if (now - period.at < 2 * unit) {
            return null;
        }
        boolean continues = now - period.at <= PERIOD_TIMEOUTS_MAX * unit;
        boolean fails = continues && (latencyMin >= unit || (sinceRefusal >= 0 && sinceRefusal < 4 * unit));
        boolean isSlow = fails || (continues && waitMin >= unit / 5);
        boolean isFast = !isSlow && (!continues || waitMin < unit / 10);
        Mark ended = period;
        period = new Mark(index, now);
        latencyMin = Long.MAX_VALUE;
        waitMin = Long.MAX_VALUE;
        slow = isSlow ? slow : period;
        failing = fails ? failing : period;
        if (now - newer.at >= PERIOD_TIMEOUTS_MAX * unit) {
            older = newer;
            newer = period;
        }
        if (isFast) {
            return null;
        }
        Mark series = fails ? failing : isSlow ? slow : ended;
        Mark from = series.index > older.index ? series : older;
        long entries = index - from.index;
        return new HandOverStep.AnswersSlowly(now - slow.at, now - failing.at, (now - from.at) / entries, entries);
    }
}
