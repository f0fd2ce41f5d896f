package io.murmuration.actor.driver;

import java.time.Duration;

/** The exponential backoff before a failed replica restarts. A healthy run resets it. Not thread-safe. */
final class RestartBackoff {
    private static final Duration PAUSE_MIN = Duration.ofMillis(200);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);
    /** A run that lasts longer than this resets the backoff. */
    private static final Duration HEALTHY_RUN = Duration.ofMinutes(1);

    private Duration pause = PAUSE_MIN;

    /** Returns the pause after a run of the given duration. */
    Duration next(long ranNanos) {
        if (ranNanos > HEALTHY_RUN.toNanos()) {
            pause = PAUSE_MIN;
        }
        Duration next = pause;
        Duration doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : doubled;
        return next;
    }
}
