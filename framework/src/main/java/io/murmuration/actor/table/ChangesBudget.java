package io.murmuration.actor.table;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides the heap for unwritten changes evenly among the replicas of a node that have a table on disk. Thread-safe.
 */
public final class ChangesBudget {
    private final long bytes;
    private final AtomicInteger replicas = new AtomicInteger();

    public ChangesBudget(long bytes) {
        this.bytes = bytes;
    }

    void join() {
        replicas.incrementAndGet();
    }

    void leave() {
        replicas.decrementAndGet();
    }

    /** Half of a replica's share. The other half takes new changes while a snapshot writes these. */
    long snapshotBytes() {
        return Math.max(1, bytes / (2L * Math.max(1, replicas.get())));
    }
}
