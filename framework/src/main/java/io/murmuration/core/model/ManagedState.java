package io.murmuration.core.model;

import io.murmuration.core.model.ClientRpc.Reply;
import java.util.List;
import java.util.UUID;

/**
 * An immutable copy of the replicated state that the framework keeps for the application.
 *
 * @param version the active machine version
 * @param timers the pending timers, in the order in which they fire
 * @param effects the undelivered effects; those of one key are adjacent and in order
 * @param retention the retention of idempotency keys
 * @param keys the retained idempotency keys, oldest first
 */
public record ManagedState(int version, List<Timer> timers, List<Effect> effects, Retention retention, List<Key> keys) {
    /** The state of a group that uses none of it. */
    public static final ManagedState EMPTY = new ManagedState(0, List.of(), List.of(), Retention.INITIAL, List.of());

    /** Copies the lists. */
    public ManagedState {
        timers = List.copyOf(timers);
        effects = List.copyOf(effects);
        keys = List.copyOf(keys);
    }

    /** {@return whether this equals {@link #EMPTY}} */
    public boolean isEmpty() {
        return equals(EMPTY);
    }

    /**
     * A pending timer.
     *
     * @param key its key
     * @param dueMillis the elapsed log time from which it may fire
     * @param sequence orders timers that are due together; local to a replica, and not stored
     * @param command the command that it applies
     */
    public record Timer(String key, long dueMillis, long sequence, Encoded command) {}

    /**
     * An undelivered effect.
     *
     * @param key its key
     * @param id its id
     * @param index the index of the entry that emitted it
     * @param timeMillis the log time of that entry, in milliseconds since 1970
     * @param value the value for the handler
     */
    public record Effect(String key, UUID id, long index, long timeMillis, Encoded value) {}

    /**
     * A used idempotency key.
     *
     * @param key the caller's key
     * @param fingerprint identifies the command
     * @param index the index of the command
     * @param elapsedMillis the elapsed log time at that index
     * @param reply the command's reply, or a placeholder of the same kind if that was evicted
     */
    public record Key(String key, long fingerprint, long index, long elapsedMillis, Reply reply) {}

    /**
     * The retention of idempotency keys.
     *
     * @param millis how long a key is kept, in elapsed log time
     * @param bytes the maximum size of keys and replies
     */
    public record Retention(long millis, long bytes) {
        /** Applies until a log sets another. Replay depends on it, so it must never change. */
        public static final Retention INITIAL = new Retention(24 * 3_600_000L, 64L << 20);
    }
}
