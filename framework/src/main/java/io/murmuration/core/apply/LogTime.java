package io.murmuration.core.apply;

import io.murmuration.machine.Meta;
import java.time.Duration;
import java.time.Instant;

/**
 * The time that the log tells, which is the same on every node and at every replay. It never runs backwards, whatever
 * the leaders' clocks do, and its {@code elapsed} part neither jumps nor stands still: what expires by it would never
 * do so behind a clock that was an hour ahead and was set right.
 *
 * @param millis the highest stamp so far, milliseconds since 1970; 0 before the first entry
 * @param elapsedMillis the sum of the steps of the leaders' clocks, each counted as at most {@link #STEP_MILLIS_MAX}
 * @param clockMillis the stamp from which the next step is counted
 */
public record LogTime(long millis, long elapsedMillis, long clockMillis) {
    /**
     * A longer step of the clock counts as this much for {@code elapsed}. Behind one that is set back by more the steps
     * are counted from there; by less, and {@code elapsed} waits for it, so that leaders in turn whose clocks differ a
     * little do not add that up.
     */
    public static final long STEP_MILLIS_MAX = 10_000;

    /** Before the first entry. The first stamp is where time starts from, so it is no step. */
    public static final LogTime START = new LogTime(0, 0);

    /**
     * A time at which the leader's clock is not behind.
     *
     * @param millis the highest stamp so far, milliseconds since 1970
     * @param elapsedMillis what has elapsed by then
     */
    public LogTime(long millis, long elapsedMillis) {
        this(millis, elapsedMillis, millis);
    }

    /**
     * The time at an entry.
     *
     * @param stampMillis the clock of the leader that made the entry, milliseconds since 1970
     * @return the later of the stamp and this time, and what has elapsed by then
     */
    public LogTime at(long stampMillis) {
        long stamp = Math.max(stampMillis, 0);
        long later = Math.max(stamp, millis);
        if (millis == 0 || clockMillis - stamp > STEP_MILLIS_MAX) {
            return new LogTime(later, elapsedMillis, stamp);
        }
        long clock = Math.max(stamp, clockMillis);
        return new LogTime(later, elapsedMillis + Math.min(clock - clockMillis, STEP_MILLIS_MAX), clock);
    }

    /**
     * What a fold may know of the entry at this time.
     *
     * @param index the entry's index
     * @param term the entry's term
     * @return the meta
     */
    public Meta meta(long index, long term) {
        return new Meta(index, term, Instant.ofEpochMilli(millis), Duration.ofMillis(elapsedMillis));
    }
}
