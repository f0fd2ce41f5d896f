package io.murmuration.core.apply.leader;

/**
 * The limits of {@link Deliveries}.
 *
 * @param timeoutNanos how long an attempt may take
 * @param backoffMinNanos the pause after an effect's first failure
 * @param backoffMaxNanos the longest pause
 * @param concurrency the maximum number of attempts in progress
 * @param commandBytesMax the size of the largest command that a relayed effect can become
 */
public record DeliveryLimits(
        long timeoutNanos, long backoffMinNanos, long backoffMaxNanos, int concurrency, int commandBytesMax) {
    /** Creates limits for commands of the default size. */
    public DeliveryLimits(long timeoutNanos, long backoffMinNanos, long backoffMaxNanos, int concurrency) {
        this(timeoutNanos, backoffMinNanos, backoffMaxNanos, concurrency, 128 << 10);
    }

    /** {@return a copy with another size of commands} */
    public DeliveryLimits withCommandBytesMax(int bytes) {
        return new DeliveryLimits(timeoutNanos, backoffMinNanos, backoffMaxNanos, concurrency, bytes);
    }

    /** Doubles with each failure. Up to a quarter is subtracted by the seed, so that retries spread out. */
    long backoffNanos(int failures, int seed) {
        int doublings = Math.min(failures - 1, Long.numberOfLeadingZeros(backoffMinNanos) - 1);
        long full = Math.min(backoffMaxNanos, backoffMinNanos << doublings);
        return Math.max(backoffMinNanos, full - full / 1_024 * (seed & 0xFF));
    }
}
