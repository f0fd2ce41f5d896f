package io.murmuration.testkit.history;

import java.time.Duration;

/** Limits a search by visits and time. The clock is read once per thousand calls. */
final class Budget {
    private static final int CALLS_PER_CLOCK_READ = 1_000;

    private final int visitsMax;
    private final long deadlineNanos;
    private int callsUntilClockRead;
    private boolean late;

    Budget(int visitsMax, Duration time) {
        this.visitsMax = visitsMax;
        this.deadlineNanos = System.nanoTime() + time.toNanos();
    }

    /** Whether the search must abandon a partition after this many visits. */
    boolean isSpent(int visits) {
        if (callsUntilClockRead-- <= 0) {
            callsUntilClockRead = CALLS_PER_CLOCK_READ;
            late = System.nanoTime() - deadlineNanos >= 0;
        }
        return late || visits >= visitsMax;
    }
}
