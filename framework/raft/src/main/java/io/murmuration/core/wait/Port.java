package io.murmuration.core.wait;

import io.murmuration.core.model.Encoded;
import org.jspecify.annotations.Nullable;

/** Performs what {@link Waiters} decides. No method calls the core before it has returned. */
public interface Port {
    /** A limit that partitions share. */
    enum Limit {
        PLACES,
        NODE_BYTES,
        GROUP_BYTES
    }

    /** Creates the reader of a query. */
    QueryReader reader(Encoded query);

    /** Takes one of the node's places for waiters, or returns false. */
    boolean admit();

    /** Returns a place. */
    void release();

    /**
     * Reports how much of a limit a waiter or query of a partition uses, which is 0 at its end.
     *
     * @param evict identifies it, and ends it when it runs on the core's thread
     */
    default void uses(Limit limit, Runnable evict, String partition, long amount) {}

    /**
     * Has the largest partition give up this much of a limit that is reached, or returns false if this partition has to
     * pay itself. A place is then taken, as by {@link #admit}.
     */
    default boolean evictFor(Limit limit, String partition, long amount) {
        return false;
    }

    /** Reports the heap that the group's waiters take. */
    default void holds(long bytes) {}

    /**
     * Says why the node has no room for this many more bytes, as a sentence; null if it has. Established waiters may
     * use room that new ones may not.
     */
    default @Nullable String whyNoRoom(long bytes, boolean established) {
        return null;
    }

    /**
     * Starts a linearizable read without a function. Ends in {@link Waiters#reached} once this node has applied its
     * index, or in {@link Waiters#unconfirmed} if it gets none.
     */
    void confirm(long number, long deadline);

    /** Calls {@link Waiters#reached} once the Machine has applied this index. */
    void awaitIndex(long number, long index);

    /** Has the Machine run the first readers of a sweep, at least one, and then calls {@link Waiters#swept}. */
    void sweep(Sweep sweep);

    /** Sends a query to another node, and retries it until the deadline. */
    void send(long number, Encoded query, long deadline);

    /** Asks the members not to run the query of a {@link #send}, which then ends with {@link Waiters#retry}. */
    void cancel(long number);

    /**
     * Whether this node has a replica that votes, and so asks other members only until that has recovered. Their limits
     * and their release of the application then end no wait.
     */
    boolean expectsOwnAnswers();

    /** Returns the time that waiters have used outside sweeps since the last call. */
    long takeCostNanos();

    /** Charges processor time to the node's budget, and returns when this group may use more. */
    long charge(long costNanos, long now);
}
