package io.murmuration.core.apply;

import io.murmuration.machine.Meta;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

/**
 * The time derived from the log's timestamps, which is the same on every node and in every replay. It never runs
 * backwards, whatever the leaders' clocks do. Its elapsed part neither jumps nor stalls; otherwise nothing would expire
 * for an hour after the correction of a clock that was an hour ahead.
 *
 * @param millis the highest timestamp so far, in milliseconds since 1970; 0 before the first entry
 * @param elapsedMillis the sum of the steps of the leaders' clocks, each counted as at most {@link #STEP_MILLIS_MAX}
 * @param clockMillis the timestamp from which the next step is measured
 */
public record LogTime(long millis, long elapsedMillis, long clockMillis) {
    /**
     * The most that one clock step adds to the elapsed time. If the clock moves back by more than this, later steps are
     * measured from its new value. If it moves back by less, elapsed time waits for it to catch up, so that small clock
     * differences between successive leaders do not accumulate.
     */
    public static final long STEP_MILLIS_MAX = 10_000;

    /** From this difference between the highest timestamp and the clock, operators are told that a clock was wrong. */
    public static final long AHEAD_MILLIS_REPORTED = 60_000;

    /** A clock that makes a timer later than this is more likely wrong than the outage was that long. */
    public static final long LATE_MILLIS_MAX = 7 * 24 * 3_600_000L;

    /** The time before the first entry. The first timestamp sets the origin and does not count as a step. */
    public static final LogTime START = new LogTime(0, 0);

    /**
     * A time at which the leader's clock equals the highest timestamp.
     *
     * @param millis the highest timestamp so far, in milliseconds since 1970
     */
    public LogTime(long millis, long elapsedMillis) {
        this(millis, elapsedMillis, millis);
    }

    /**
     * Advances the time to an entry.
     *
     * @param stampMillis the entry's timestamp, in milliseconds since 1970
     * @return the later of the timestamp and this time, with the updated elapsed time
     */
    public LogTime at(long stampMillis) {
        long stamp = Math.max(stampMillis, 0);
        long later = Math.max(stamp, millis);
        if (stamp == clockMillis && later == millis) {
            return this; // the entries of a batch share their timestamp
        }
        if (millis == 0 || clockMillis - stamp > STEP_MILLIS_MAX) {
            return new LogTime(later, elapsedMillis, stamp);
        }
        long clock = Math.max(stamp, clockMillis);
        return new LogTime(later, elapsedMillis + Math.min(clock - clockMillis, STEP_MILLIS_MAX), clock);
    }

    /** Builds the metadata of an entry of a group, at a machine version. */
    public Meta meta(long index, long term, UUID group, int version) {
        return new Meta(index, term, Instant.ofEpochMilli(millis), Duration.ofMillis(elapsedMillis), group, version, 0);
    }

    /** Builds the metadata of an entry at this time, outside any group. */
    public Meta meta(long index, long term) {
        return new Meta(index, term, Instant.ofEpochMilli(millis), Duration.ofMillis(elapsedMillis));
    }
}
