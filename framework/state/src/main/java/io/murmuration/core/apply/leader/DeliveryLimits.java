package io.murmuration.core.apply.leader;

import io.murmuration.machine.internal.HeldWork;
import java.util.Set;

/**
 * The limits of {@link Deliveries}.
 *
 * @param timeoutNanos how long an attempt may take
 * @param backoffMinNanos the pause after an effect's first failure
 * @param backoffMaxNanos the longest pause
 * @param concurrency the maximum number of attempts in progress
 * @param sent the effects that are commands, and their size limit
 * @param held what this node's setting holds
 */
public record DeliveryLimits(
        long timeoutNanos,
        long backoffMinNanos,
        long backoffMaxNanos,
        int concurrency,
        SentCommands sent,
        Set<HeldWork> held) {
    /** Creates limits that hold nothing. */
    public DeliveryLimits(
            long timeoutNanos, long backoffMinNanos, long backoffMaxNanos, int concurrency, SentCommands sent) {
        this(timeoutNanos, backoffMinNanos, backoffMaxNanos, concurrency, sent, Set.of());
    }

    /** Creates limits for relayed commands of the default size. */
    public DeliveryLimits(long timeoutNanos, long backoffMinNanos, long backoffMaxNanos, int concurrency) {
        this(timeoutNanos, backoffMinNanos, backoffMaxNanos, concurrency, SentCommands.relayed(SentCommands.BYTES_MAX));
    }

    /** {@return a copy with other sent commands} */
    public DeliveryLimits withSent(SentCommands commands) {
        return new DeliveryLimits(timeoutNanos, backoffMinNanos, backoffMaxNanos, concurrency, commands, held);
    }

    /** {@return a copy that holds other work} */
    public DeliveryLimits holding(Set<HeldWork> work) {
        return new DeliveryLimits(timeoutNanos, backoffMinNanos, backoffMaxNanos, concurrency, sent, work);
    }

    /** Doubles with each failure. Up to a quarter is subtracted by the seed, so that retries spread out. */
    long backoffNanos(int failures, int seed) {
        int doublings = Math.min(failures - 1, Long.numberOfLeadingZeros(backoffMinNanos) - 1);
        long full = Math.min(backoffMaxNanos, backoffMinNanos << doublings);
        return Math.max(backoffMinNanos, full - full / 1_024 * (seed & 0xFF));
    }
}
