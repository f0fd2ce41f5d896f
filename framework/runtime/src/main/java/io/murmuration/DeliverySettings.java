package io.murmuration;

import java.time.Duration;
import java.util.List;

/**
 * Controls how this node delivers a group's effects while it leads. Nodes may differ.
 *
 * @param timeout how long an attempt may take before it counts as failed
 * @param backoffMin the pause after an effect's first failure; it doubles with each further one
 * @param backoffMax the longest pause
 * @param concurrency the maximum number of attempts in progress; retries use at most half of them
 */
public record DeliverySettings(Duration timeout, Duration backoffMin, Duration backoffMax, int concurrency) {
    /** A timeout of 30 s, a backoff from 100 ms to 30 s, and 256 concurrent attempts. */
    public static final DeliverySettings DEFAULT =
            new DeliverySettings(Duration.ofSeconds(30), Duration.ofMillis(100), Duration.ofSeconds(30), 256);

    /** Checks the ranges. */
    public DeliverySettings {
        for (Duration each : List.of(timeout, backoffMin, backoffMax)) {
            if (each.compareTo(Duration.ofMillis(1)) < 0 || each.compareTo(Duration.ofDays(365)) > 0) {
                throw new IllegalArgumentException(
                        "The timeout and backoff of effects must be 1 ms to 365 days, not " + each + ".");
            }
        }
        if (backoffMax.compareTo(backoffMin) < 0) {
            throw new IllegalArgumentException(
                    "The longest backoff (" + backoffMax + ") must not be below the shortest (" + backoffMin + ").");
        }
        if (concurrency < 1) {
            throw new IllegalArgumentException(
                    "The concurrency of effects is " + concurrency + "; it must be positive.");
        }
    }

    /**
     * Sets the timeout.
     *
     * @param limit how long an attempt may take
     * @return the changed copy
     */
    public DeliverySettings withTimeout(Duration limit) {
        return new DeliverySettings(limit, backoffMin, backoffMax, concurrency);
    }

    /**
     * Sets the backoff.
     *
     * @param min the pause after the first failure
     * @param max the longest pause
     * @return the changed copy
     */
    public DeliverySettings withBackoff(Duration min, Duration max) {
        return new DeliverySettings(timeout, min, max, concurrency);
    }

    /**
     * Sets the concurrency.
     *
     * @param attempts the maximum number of attempts in progress
     * @return the changed copy
     */
    public DeliverySettings withConcurrency(int attempts) {
        return new DeliverySettings(timeout, backoffMin, backoffMax, attempts);
    }
}
