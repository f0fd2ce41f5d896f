package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.time.Deadline;

/**
 * Decides when the leader fires the timers that have a wall-clock time, one wave after the other. They need no elapsed
 * time, so a group that waits only for them appends nothing. Not thread-safe.
 */
public final class ClockSchedule {
    private static final int WAVE_MAX = 1_024;

    private final AppliedState<?> state;

    /** What {@code EntryCounts#clockTicks} will be when the last wave is applied. */
    private long requested;

    private long wakeAt = Deadline.NEVER;

    /** Starts once the leader's first entry is applied, so that all later entries are its own. */
    ClockSchedule(AppliedState<?> state) {
        this.state = state;
        this.requested = state.counts().clockTicks();
    }

    /** Whether some timers wait at this time, because they are implausibly late and were not released. */
    static boolean isTooLate(ManagedTables tables, long clockMillis) {
        return tables.hasImplausibleTimer(clockMillis) && !tables.hold.releasesLateTimers();
    }

    /** Returns how many entries must be appended now. */
    int step(long now, long millis, boolean paused) {
        wakeAt = Deadline.NEVER;
        ManagedTables tables = state.managed();
        if (tables.timers.firstOnClock() == null || paused || isOutstanding()) {
            return 0;
        }
        long clock = state.time().at(millis).clockMillis();
        long from = tables.firesFromMillis(clock);
        int wanted = tables.dueOnClock(clock) == null ? 0 : tables.timers.dueOnClock(from, clock, WAVE_MAX);
        if (wanted == 0) {
            ManagedState.Timer next = tables.timers.firstOnClock(from);
            // The wall clock may be set meanwhile, which the monotonic one does not show.
            long wait =
                    next == null || next.dueMillis() <= clock ? TickSchedule.IDLE_MILLIS : next.dueMillis() - millis;
            wakeAt = Deadline.after(now, Math.min(wait, TickSchedule.IDLE_MILLIS) * 1_000_000);
        }
        requested += wanted;
        return wanted;
    }

    boolean isOutstanding() {
        return requested > state.counts().clockTicks();
    }

    long wakeAt() {
        return wakeAt;
    }
}
