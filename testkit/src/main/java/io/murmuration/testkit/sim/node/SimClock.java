package io.murmuration.testkit.sim.node;

/**
 * The clocks of one node: a monotonic clock that can drift, and a wall clock that can jump. Not thread-safe. Each
 * {@code now} is simulated time, in nanoseconds since the start of the run.
 */
public final class SimClock {
    private static final long MILLION = 1_000_000;
    private static final long WALL_START_MILLIS = 1_700_000_000_000L;

    private long since;
    private long shown;
    private long driftPpm;
    private long wallOffsetMillis;

    /** @param shown the arbitrary value of the monotonic clock at the start of the run */
    SimClock(long shown) {
        this.shown = shown;
    }

    /** From now on the clock gains or loses this many microseconds a second. */
    public void drift(long ppm, long now) {
        shown = nanos(now);
        since = now;
        driftPpm = ppm;
    }

    /** Advances only this node's monotonic clock, so that nodes disagree on how much time has passed. */
    public void advance(long nanos) {
        shown += nanos;
    }

    /** Shifts the wall clock. */
    public void jump(long millis) {
        wallOffsetMillis += millis;
    }

    long nanos(long now) {
        long passed = now - since;
        return shown + passed + passed / MILLION * driftPpm + passed % MILLION * driftPpm / MILLION;
    }

    /**
     * The approximate simulated time at which the clock reaches {@code local}. A timer that fires early is set again.
     */
    public long when(long local, long now) {
        long wait = Math.max(0, local - nanos(now));
        return now + wait - wait / MILLION * driftPpm;
    }

    long millis(long now) {
        return WALL_START_MILLIS + wallOffsetMillis + now / MILLION;
    }
}
