package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.EntryCounts;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.time.Deadline;

/**
 * Decides when the leader appends ticks: one for each due timer, and otherwise one whenever the log has been idle for
 * {@link #IDLE_MILLIS} while a timer is scheduled or an effect or event ages, because {@link LogTime} counts at most 10
 * s per entry. Not thread-safe.
 */
public final class TickSchedule {
    /** Half of the longest step, which leaves time for a commit or an election. */
    public static final long IDLE_MILLIS = LogTime.STEP_MILLIS_MAX / 2;

    /** The most ticks that are requested but not applied. Timers that are rows may be counted in smaller waves. */
    static final int OUTSTANDING_MAX = 4_096;

    private final AppliedState<?> state;
    /** What {@link EntryCounts#ticks} will be when all requested ticks are applied. */
    private long requested;

    private long wakeAt = Deadline.NEVER;

    /** Starts once the leader's first entry is applied, so that all later ticks are its own. */
    TickSchedule(AppliedState<?> state) {
        this.state = state;
        this.requested = state.counts().ticks();
    }

    /** Returns how many ticks must be appended now. */
    int step(long now, long millis, boolean needsTime) {
        wakeAt = Deadline.NEVER;
        ManagedState.Timer first = state.managed().timers.first();
        int outstanding = (int) (requested - state.counts().ticks());
        FeedRows feed = state.feed();
        boolean ages = needsTime
                || state.managed().effects.count() > 0
                || (feed != null && feed.count() > 0)
                || state.expiry().needsTime();
        if ((first == null && !ages) || outstanding > OUTSTANDING_MAX / 2) {
            return 0;
        }
        LogTime time = state.time();
        int wanted = state.managed().timers.due(time.at(millis).elapsedMillis(), OUTSTANDING_MAX) - outstanding;
        if (wanted <= 0 && outstanding == 0) {
            long sinceEntry = Math.max(millis, 0) - time.clockMillis(); // the log counts a time before 1970 as 0
            long untilDue = first == null ? IDLE_MILLIS : first.dueMillis() - time.elapsedMillis();
            long wait = Math.min(untilDue, IDLE_MILLIS) - sinceEntry;
            // After a large step back, only an entry makes the log measure from the new time.
            if (wait <= 0
                    || sinceEntry < -LogTime.STEP_MILLIS_MAX
                    || (feed != null && feed.isOverdue(time.elapsedMillis()))) {
                wanted = 1;
            } else {
                wakeAt = Deadline.after(now, Math.min(wait, IDLE_MILLIS) * 1_000_000);
            }
        }
        wanted = Math.max(0, wanted);
        requested += wanted;
        return wanted;
    }

    /** Whether a requested tick is not applied yet. */
    boolean isOutstanding() {
        return requested > state.counts().ticks();
    }

    /** While ticks are outstanding there is no deadline: applying them causes the next step. */
    long wakeAt() {
        return wakeAt;
    }
}
