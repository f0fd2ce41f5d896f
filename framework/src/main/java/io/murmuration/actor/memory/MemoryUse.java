package io.murmuration.actor.memory;

/** What the framework holds in the heap. The names are label values of metrics. */
public enum MemoryUse {
    /** It cannot be evicted, so it has no weight: the other uses divide what it leaves. */
    DATA(0, "entities, timers, effects and idempotency keys in the heap"),
    TABLES(10, "changes to tables on disk"),
    LOGS(5, "logs"),
    WATCHES(1, "watch histories"),
    REPLIES(2, "replies kept for retries"),
    REQUESTS(3, "pending requests"),
    ANSWERS(1, "undelivered answers"),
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
