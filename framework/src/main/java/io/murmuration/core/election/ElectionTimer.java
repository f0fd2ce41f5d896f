package io.murmuration.core.election;

import io.murmuration.core.model.Deadline;
import java.util.random.RandomGenerator;

/**
 * When to stand for election: "election timeouts are chosen randomly from a fixed interval" (§5.2), here [T, 2 T),
 * drawn anew each time. Mutable.
 */
final class ElectionTimer {
    /** A voter writes the term and then its vote, each perhaps behind something else that its disk is writing. */
    private static final int WRITES_OF_VOTERS = 4;

    private final long timeout;
    private final RandomGenerator random;
    private long startedAt;
    private long deadline = Deadline.NEVER;
    /** How long this node's last vote for itself took; T before there was one. */
    private long took;

    ElectionTimer(long timeout, RandomGenerator random) {
        this.timeout = timeout;
        this.took = timeout;
        this.random = random;
    }

    /** Starts anew. */
    void reset(long now) {
        startedAt = now;
        deadline = now + timeout + random.nextLong(timeout);
    }

    /** Starts anew with the time that was drawn last. */
    void restart(long now) {
        deadline += now - startedAt;
        startedAt = now;
    }

    /** Starts anew at a moment that may have passed, with so much patience before the interval. */
    void reset(long at, long patience) {
        reset(at);
        deadline += patience;
    }

    /**
     * Others are asked for their votes, which take as long as this node's own took to be durable. Who stands again
     * before they come has them in vain, and who has lost is quick to agree to that: so it would go on for ever. Of two
     * votes the one that took less counts, since a disk may just have stood still.
     */
    void asksForVotes(long tookNow) {
        deadline += WRITES_OF_VOTERS * Math.min(tookNow, took);
        took = tookNow;
    }

    /** Brings it forward, if it is later. */
    void noLaterThan(long at) {
        deadline = Deadline.earlier(deadline, at);
    }

    long deadline() {
        return deadline;
    }
}
