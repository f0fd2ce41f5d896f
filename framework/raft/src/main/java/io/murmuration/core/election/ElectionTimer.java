package io.murmuration.core.election;

import io.murmuration.core.model.time.Deadline;
import java.util.random.RandomGenerator;

/**
 * Decides when to start an election: "election timeouts are chosen randomly from a fixed interval" (§5.2), here [T, 2
 * T), with a new random value on each reset. The interval widens while elections fail. Not thread-safe.
 */
final class ElectionTimer {
    /** A voter writes the term and then its vote, and each write may queue behind another one. */
    private static final int WRITES_OF_VOTERS = 4;
    /** The interval is at most 4 T wide, so that a group recovers soon after the cause of its failures has ended. */
    private static final int DOUBLINGS_MAX = 2;

    private final long timeout;
    private final RandomGenerator random;
    private long startedAt;
    private long deadline = Deadline.NEVER;
    /** How long this node's last vote for itself took to become durable; T before the first. */
    private long took;

    /** The elections in which this node has voted since it last knew a leader, up to {@link #DOUBLINGS_MAX}. */
    private int elections;

    private long backoff;
    private boolean postponed;

    /** When this node noticed that the timeout had expired, if it has been {@linkplain #extend extended} since. */
    private long expiredAt = Deadline.NEVER;

    ElectionTimer(long timeout, RandomGenerator random) {
        this.timeout = timeout;
        this.took = timeout;
        this.random = random;
    }

    /** Restarts with a new random timeout. */
    void reset(long now) {
        startedAt = now;
        postponed = false;
        expiredAt = Deadline.NEVER;
        deadline = now + timeout + random.nextLong(timeout);
    }

    /**
     * Restarts after a vote, for this node or another. Each earlier election without a winner doubles the width of the
     * interval. Only this one timeout is longer: a node that fails to get pre-votes, as in a partition, keeps asking at
     * the usual rate.
     */
    void voted(long now) {
        reset(now);
        backoff = elections == 0 ? 0 : random.nextLong((timeout << elections) - timeout);
        deadline += backoff;
        elections = Math.min(elections + 1, DOUBLINGS_MAX);
    }

    /** What failed elections added to the timeout after the last vote. */
    long backoff() {
        return backoff;
    }

    /** Whether this node has voted since it last knew a leader. */
    boolean hasVoted() {
        return elections > 0;
    }

    /**
     * Extends an expired timeout, in steps because the allowance changes.
     *
     * @return false if the allowance is used up
     */
    boolean extend(long allowance, long now) {
        expiredAt = expiredAt == Deadline.NEVER ? now : expiredAt;
        long left = expiredAt + allowance - now;
        if (left <= 0) {
            return false;
        }
        deadline = now + Math.min(left, timeout / 2);
        return true;
    }

    void leaderKnown() {
        elections = 0;
        backoff = 0;
    }

    /**
     * Moves the deadline back at most once per timeout, so that a node that cannot win does not keep this one waiting.
     */
    void postponeOnce(long until) {
        if (!postponed && until - deadline > 0) {
            postponed = true;
            deadline = until;
        }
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
     *
     * @return the extension
     */
    long asksForVotes(long tookNow) {
        long writes = WRITES_OF_VOTERS * Math.min(tookNow, took);
        deadline += writes;
        took = tookNow;
        return writes;
    }

    void noLaterThan(long at) {
        deadline = Deadline.earlier(deadline, at);
    }

    long deadline() {
        return deadline;
    }
}
