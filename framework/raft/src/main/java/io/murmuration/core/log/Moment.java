package io.murmuration.core.log;

/**
 * A simultaneous reading of both clocks, for methods that append entries.
 *
 * @param nanos the monotonic clock, to be compared by difference; what other methods call {@code now}
 * @param millis the wall clock in milliseconds since 1970, for the timestamps of entries; may jump
 */
public record Moment(long nanos, long millis) {}
