package io.murmuration.core.election;

import io.murmuration.core.model.time.Deadline;
import java.util.random.RandomGenerator;

/**
 * Decides when to start an election: "election timeouts are chosen randomly from a fixed interval" (§5.2), here [T, 2
 * T), with a new random value on each reset. Not thread-safe.
 */
final class ElectionTimer {
    /** A voter writes the term and then its vote, and each write may queue behind another one. */
    private static final int WRITES_OF_VOTERS = 4;

    private final long timeout;
    private final RandomGenerator random;
    private long startedAt;
    private long deadline = Deadline.NEVER;
    /** How long this node's last vote for itself took to become durable; T before the first. */
    private long took;

    ElectionTimer(long timeout, RandomGenerator random) {
        this.timeout = timeout;
        this.took = timeout;
        this.random = random;
    }

    /** Restarts with a new random timeout. */
    void reset(long now) {
        startedAt = now;
        deadline = now + timeout + random.nextLong(timeout);
    }

    /** Restarts with the same timeout, at a time that may be in the future. */
    void restart(long at) {
        deadline += at - startedAt;
        startedAt = at;
    }

    /** Restarts at a time that may be in the past, with {@code extra} added to the random timeout. */
    void reset(long at, long extra) {
        reset(at);
        deadline += extra;
    }

    /**
     * Extends the deadline by the time that the voters need to persist their votes, estimated from this node's own
     * write. Otherwise, with slow disks, a candidate would start over before the votes arrive, the losers would quickly
     * grant its pre-vote, and the cycle would never end. The faster of the last two writes counts, because the disk may
     * have stalled once.
     */
    void asksForVotes(long tookNow) {
        deadline += WRITES_OF_VOTERS * Math.min(tookNow, took);
        took = tookNow;
    }

    void noLaterThan(long at) {
        deadline = Deadline.earlier(deadline, at);
    }

    long deadline() {
        return deadline;
    }
}
