package io.murmuration.machine;

import java.time.Duration;
import java.time.Instant;
import java.util.Random;

/**
 * The metadata of the log entry that a fold applies. It is identical on every node and at every replay, so it gives a
 * fold deterministic time and randomness.
 *
 * @param index the entry's log index
 * @param term the term of the leader that created the entry
 * @param time the leader's wall-clock time when it created the entry; it never goes backwards (§8)
 * @param elapsed the sum of the steps of the leaders' clocks, each capped at 10 s. Use it for expiry: a clock that
 *     jumps ahead can neither expire everything at once nor suspend expiry after it is set back
 * @since 0.1.0
 */
public record Meta(long index, long term, Instant time, Duration elapsed) {
    /**
     * Returns a new random number generator that is seeded from the entry. Each call restarts the same sequence.
     *
     * @return a generator that produces the same numbers on every node
     */
    public Random random() {
        return new Random(index * 0x9E3779B97F4A7C15L ^ term);
    }
}
