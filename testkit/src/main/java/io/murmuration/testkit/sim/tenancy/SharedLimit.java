package io.murmuration.testkit.sim.tenancy;

/** What the noisy tenants of a run exhaust. */
public enum SharedLimit {
    /** The idempotency keys of a machine that evicts them. */
    KEYS,
    /** The idempotency keys of a machine that refuses new ones. */
    REFUSED_KEYS,
    /** The replies that are retained with the keys. */
    REPLIES,
    /** The number of undelivered effects. */
    EFFECTS,
    EFFECT_BYTES,
    /** The queues of effect keys that all tenants use, in a machine that scopes them by partition. */
    EFFECT_KEY,
    /** The number of a node's waiters. */
    WAITERS,
    /** The size of a group's waiting queries on a node. */
    WAITER_BYTES,
    /** The number of a node's event streams. */
    STREAMS;

    boolean isBacklog() {
        return this == EFFECTS || this == EFFECT_BYTES || this == EFFECT_KEY;
    }

    /** Whether each node has its own, which requests hold until they end. */
    boolean isOfNode() {
        return this == WAITERS || this == WAITER_BYTES || this == STREAMS;
    }
}
