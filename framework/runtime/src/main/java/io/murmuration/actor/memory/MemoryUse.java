package io.murmuration.actor.memory;

/**
 * What the framework holds in the heap. The names are label values of metrics.
 *
 * <p>{@link NodeMemory} divides what {@link #DATA} leaves of the budget into 30 parts, and gives each other use as many
 * as its weight. If entities are in the heap, {@link #TABLES} needs none, so there are 20.
 */
public enum MemoryUse {
    /** It cannot be evicted, so it has no weight: the other uses divide what it leaves. */
    DATA(0, "entities, timers, effects and idempotency keys in the heap"),
    /**
     * The entity stores on disk, which get at most a quarter of the heap with the default budget. {@code ChangesBudget}
     * divides it:
     *
     * <ul>
     *   <li>Changed entities get up to half, in equal shares, of which idle replicas lend half to busy ones. A replica
     *       takes a snapshot when its unwritten changes fill half of its share, and stops folding when they fill all of
     *       it.
     *   <li>The results of a leader's dry runs may take another half of that share.
     *   <li>The last entity that a replica changes may take it over its share. For this, the node allows an eighth of
     *       the memory for changes, and another eighth for dry runs. Each always admits two entities of any size.
     *   <li>Entities that are being decoded get an eighth, and count as eight times their stored size. A single one may
     *       have any size.
     * </ul>
     *
     * <p>Beyond the last two limits, the replicas take turns. A group that hangs must not stop the others, so the node
     * stops counting its entity once it has held them up for 2 seconds. For an entity that exceeds a share, it does so
     * only while this use has room.
     */
    TABLES(10, "changes to tables on disk"),
    LOGS(5, "logs"),
    WATCHES(1, "watch histories"),
    REPLIES(2, "replies kept for retries"),
    /** An operator's retries and discards may take an eighth more than the limit. */
    REQUESTS(3, "pending requests"),
    ANSWERS(1, "undelivered answers"),
    /** New waits are refused from three quarters of the limit on. Existing answers may grow into the rest. */
    WAITERS(2, "waiters"),
    TRANSFERS(2, "snapshot transfers"),
    HTTP(4, "HTTP bodies");

    final int weight;
    final String description;

    MemoryUse(int weight, String description) {
        this.weight = weight;
        this.description = description;
    }
}
