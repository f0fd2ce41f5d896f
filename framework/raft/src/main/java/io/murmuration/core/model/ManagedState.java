package io.murmuration.core.model;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.core.model.table.RowCounters;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An immutable copy of the replicated state that the framework keeps for the application.
 *
 * @param version the active machine version
 * @param timers the pending timers, by due time and then in the order in which they were scheduled
 * @param effects the undelivered effects; those of one key are adjacent and in order
 * @param keys the retained idempotency keys, oldest first
 * @param rows not null if all three are rows of the state's table, so that the lists are empty
 * @param held the kinds of work that an operator has held, as bits
 */
public record ManagedState(
        int version,
        List<Timer> timers,
        List<Effect> effects,
        Retention retention,
        List<Key> keys,
        @Nullable RowCounters rows,
        int held) {
    private static final int NAME_LENGTH_MAX = 256;
    /** What a name begins with if it is a hash. */
    public static final String HASHED = "sha256:";

    /** The state of a group that uses none of it. */
    public static final ManagedState EMPTY = new ManagedState(0, List.of(), List.of(), Retention.INITIAL, List.of());

    /** Copies the lists. */
    public ManagedState {
        timers = List.copyOf(timers);
        effects = List.copyOf(effects);
        keys = List.copyOf(keys);
    }

    /** Creates a state without a hold. */
    public ManagedState(
            int version,
            List<Timer> timers,
            List<Effect> effects,
            Retention retention,
            List<Key> keys,
            @Nullable RowCounters rows) {
        this(version, timers, effects, retention, keys, rows, 0);
    }

    /** Creates a state without rows. */
    public ManagedState(int version, List<Timer> timers, List<Effect> effects, Retention retention, List<Key> keys) {
        this(version, timers, effects, retention, keys, null);
    }

    /** {@return a copy that also holds these kinds of work} */
    public ManagedState holding(int work) {
        return new ManagedState(version, timers, effects, retention, keys, rows, held | work);
    }

    /** {@return whether this equals {@link #EMPTY}} */
    public boolean isEmpty() {
        return equals(EMPTY);
    }

    /**
     * Returns a short name for the key of an effect, which can be as large as a command and need not be valid Unicode.
     * Log entries and operators use it. Replay depends on it, so it must never change.
     */
    public static String nameOf(String key) {
        boolean plain = !key.isEmpty() && key.length() <= NAME_LENGTH_MAX;
        for (int at = 0; plain && at < key.length(); ) {
            int point = key.codePointAt(at);
            plain = point < Character.MIN_SURROGATE || point > Character.MAX_SURROGATE;
            at += Character.charCount(point);
        }
        return plain ? key : hashOf(key);
    }

    private static String hashOf(String key) {
        return HASHED + HexFormat.of().formatHex(new Digest().text(key).finish());
    }

    /** Why a tick does not fire a timer. */
    public sealed interface Hold {}

    /** The timer is due at a wall-clock time. Once that has come, any other hold makes it an ordinary due timer. */
    public record OnClock() implements Hold {}

    /**
     * The timer would emit an effect for which the backlog has no room, or has met another temporary cause.
     *
     * @param queue the {@linkplain #nameOf name} of the effect's key, or that of the cause
     */
    public record Parked(String queue) implements Hold {
        /**
         * Begins the queue of another cause, and is stored. An effect key with this prefix only resumes more slowly.
         */
        public static final String AWAITING = "//awaiting/";

        /** What the timers of a queue wait for, such as "memory", or null for the queue of an effect key. */
        public static @Nullable String causeOf(String queue) {
            return queue.startsWith(AWAITING) ? queue.substring(AWAITING.length()) : null;
        }
    }

    /** The leader could not read or apply the timer's command. It waits for an operator. */
    public record SetAside(String why) implements Hold {}

    /**
     * A pending timer.
     *
     * @param dueMillis the elapsed log time from which it may fire or, {@link OnClock}, the milliseconds since 1970
     * @param sequence orders timers that are due together; local to a replica unless the timer is a row
     * @param hold why a tick does not fire it, or null
     */
    public record Timer(
            String key,
            long dueMillis,
            long sequence,
            Encoded command,
            @Nullable Hold hold) {
        /** Begins the key of a timer that holds the result of an effect, and is stored. */
        public static final String RESULT = "//result/";

        /** Begins the key of a timer that holds the upgrade command of a machine version, and is stored. */
        public static final String VERSION = "//version/";

        /** Creates a timer that fires when it is due. */
        public Timer(String key, long dueMillis, long sequence, Encoded command) {
            this(key, dueMillis, sequence, command, null);
        }

        public boolean isOnClock() {
            return hold instanceof OnClock;
        }

        /** The time until it is due, at an elapsed log time and a wall-clock time. Negative if it is late. */
        public long dueInMillis(long elapsedMillis, long clockMillis) {
            return dueMillis - (isOnClock() ? clockMillis : elapsedMillis);
        }

        /** Like {@link ManagedState#nameOf}, for a timer's key. No two keys have the same id. */
        public static String idOf(String key) {
            return key.startsWith(HASHED) ? hashOf(key) : nameOf(key);
        }
    }

    /**
     * An undelivered effect.
     *
     * @param index the index of the entry that emitted it
     * @param timeMillis the log time of that entry, in milliseconds since 1970
     * @param elapsedMillis the elapsed log time at that entry, or {@link #UNKNOWN}
     */
    public record Effect(String key, UUID id, long index, long timeMillis, Encoded value, long elapsedMillis) {
        /** The elapsed time of an effect that was emitted below {@link FeatureLevel#PENDING_WORK}. */
        public static final long UNKNOWN = -1;

        /** Creates an effect whose elapsed time is unknown. */
        public Effect(String key, UUID id, long index, long timeMillis, Encoded value) {
            this(key, id, index, timeMillis, value, UNKNOWN);
        }

        /** Returns its age at an elapsed log time. The wall clock counts only if there is nothing better. */
        public long ageMillis(long elapsedNow, long wallClockNow) {
            return Math.max(0, elapsedMillis == UNKNOWN ? wallClockNow - timeMillis : elapsedNow - elapsedMillis);
        }
    }

    /**
     * A used idempotency key.
     *
     * @param fingerprint identifies the command
     * @param elapsedMillis the elapsed log time at that index
     * @param reply the command's reply, or a placeholder of the same kind if that was evicted
     * @param contents this replica's {@link Codec#contents} of the command, or 0. Like the reply, it can differ between
     *     replicas, and decides only what a retry is told
     */
    public record Key(String key, long fingerprint, long index, long elapsedMillis, Reply reply, long contents) {
        /** Creates a key that only its fingerprint matches. */
        public Key(String key, long fingerprint, long index, long elapsedMillis, Reply reply) {
            this(key, fingerprint, index, elapsedMillis, reply, 0);
        }
    }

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
