package io.murmuration.core.apply;

/**
 * The limits of {@link Deliveries}.
 *
 * @param timeoutNanos how long an attempt may take
 * @param backoffMinNanos the pause after an effect's first failure
 * @param backoffMaxNanos the longest pause
 * @param concurrency the maximum number of attempts in progress
 */
public record DeliveryLimits(long timeoutNanos, long backoffMinNanos, long backoffMaxNanos, int concurrency) {
    /** Doubles with each failure. Up to a quarter is subtracted by the seed, so that retries spread out. */
    long backoffNanos(int failures, int seed) {
        int doublings = Math.min(failures - 1, Long.numberOfLeadingZeros(backoffMinNanos) - 1);
        long full = Math.min(backoffMaxNanos, backoffMinNanos << doublings);
        return Math.max(backoffMinNanos, full - full / 1_024 * (seed & 0xFF));
    }
}
