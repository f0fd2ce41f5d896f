package io.murmuration.core.wait;

import io.murmuration.core.model.Encoded;
import org.jspecify.annotations.Nullable;

/** Waits for the answers to a query. Its methods are called on the Gateway's thread, and must not call the core. */
public abstract class Waiter {
    final Encoded query;
    final long deadline;
    final boolean resumes;
    final boolean remote;

    /** The partition that it counts toward, or null if the machine has none. */
    final @Nullable String partition;

    /** Ends it for the sake of a smaller partition. Null unless it has a partition and has started. */
    @Nullable
    Runnable evict;

    /** The logical time of its start. Only a read that began later may give it its first answer. */
    long startedAt;

    /** Null before its start and after its end. */
    @Nullable
    WatchedQuery watched;

    /**
     * Creates a waiter.
     *
     * @param resumes whether it continues from an earlier answer, so that its first read is paced like any other
     * @param remote whether it stands for a waiter on another node, which turns to another member if it is refused
     */
    protected Waiter(Encoded query, long deadline, boolean resumes, boolean remote, @Nullable String partition) {
        this.partition = partition;
        this.query = query;
        this.deadline = deadline;
        this.resumes = resumes;
        this.remote = remote;
    }

    /** Receives a linearizable answer, and then each later one that is seen to differ, until it leaves. */
    protected abstract void offer(Answer answer, long index);

    /** It has been removed at its deadline. */
    protected abstract void expire();

    /** It was not admitted, or has been removed, for this reason. */
    protected abstract void refuse(boolean overloaded, String why);
}
