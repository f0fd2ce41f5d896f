package io.murmuration.data.archive;

import java.time.Duration;

/** Each base costs the service a snapshot of every shard, so bases that do not last delay the next more and more. */
final class Backoff {
    private static final long NANOS_MAX = 1_800_000_000_000L;

    private final long firstNanos;
    private long beganAt;
    private long nextNanos;

    Backoff(Duration first, long now) {
        this.firstNanos = first.toNanos();
        this.beganAt = now;
    }

    void began(long now) {
        beganAt = now;
    }

    /** What began last has failed. Returns how long to wait, which is 0 if it has lasted an hour. */
    long failed(long now) {
        long wait = now - beganAt > 2 * NANOS_MAX ? 0 : nextNanos;
        nextNanos = Math.min(NANOS_MAX, Math.max(firstNanos, 2 * wait));
        return wait;
    }
}
