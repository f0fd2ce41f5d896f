package io.murmuration.core.apply.tables;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.request.KeyedCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The used idempotency keys and their replies, oldest first. Replicated state. Not thread-safe; on the hot path.
 *
 * <p>Which keys are retained decides whether a command is applied, so it must not depend on the size of replies, which
 * can differ between application versions. Keys therefore have a limit of their own, half of the bytes. When keys and
 * replies together exceed the whole limit, the oldest replies are evicted, and their keys stay.
 */
public interface IdempotencyKeys {
    /** What a key counts besides its characters, in bytes. Replay depends on it: never change it. */
    int KEY_OVERHEAD = 144;

    int REPLY_OVERHEAD = 48;

    /**
     * Begins the keys of {@code murmuration send}, which are stored as if their replies had been evicted. A bulk of
     * replies that hardly any retry needs would displace those of callers. Replay depends on it.
     */
    String BULK_PREFIX = "murmuration-send:";

    static int sizeOf(String key) {
        return KEY_OVERHEAD + key.length();
    }

    static int sizeOf(Reply reply) {
        return reply.equals(ReplyLimits.placeholder(reply)) ? 0 : REPLY_OVERHEAD + ReplyLimits.size(reply);
    }

    static ManagedState.Key withoutReply(ManagedState.Key key) {
        Reply placeholder = ReplyLimits.placeholder(key.reply());
        return new ManagedState.Key(
                key.key(), key.fingerprint(), key.index(), key.elapsedMillis(), placeholder, key.contents());
    }

    /**
     * The name of an earlier use of a key, counted from 1. A shard has one if it has merged shards that used the same
     * key. No caller's key has an unpaired surrogate. This is stored.
     */
    static String earlierUse(String key, int number) {
        return key + Character.MIN_SURROGATE + "#" + number;
    }

    /** Reverses {@link #earlierUse}, and leaves any other key as it is. */
    static String keyOfUse(String name) {
        int end = name.indexOf(Character.MIN_SURROGATE + "#");
        return end < 0 ? name : name.substring(0, end);
    }

    /** Drops the keys that have expired at this elapsed time. */
    void at(long elapsedMillis);

    ManagedState.@Nullable Key get(String key);

    /** The first of these spellings that is retained. An earlier release may have used each for its own command. */
    default ManagedState.@Nullable Key firstOf(List<String> spellings) {
        for (String spelling : spellings) {
            ManagedState.Key used = get(spelling);
            if (used != null) {
                return used;
            }
        }
        return null;
    }

    /** Whether the last {@link #firstOf} has found no row for any of these, not even that of a dropped key. */
    default boolean areKnownAbsent(List<String> spellings) {
        return false;
    }

    /** Takes over that finding from an equal state, so that adding these keys next needs no read. */
    default void assumeAbsent(List<String> spellings) {}

    /** Adds a key that is not retained. */
    void add(ManagedState.Key key);

    /** Takes over the leader's rule and the partition of the entry's keys, or null if it has logged none. */
    default void charge(KeyedCommand.@Nullable Account account) {}

    /** What the keys of an account's partition count. */
    default Share shareOf(KeyedCommand.Account account) {
        return new Share("", keyBytes(), oldest());
    }

    /** The partition whose keys are the next to be dropped early; null if the oldest of all are. */
    default @Nullable Share largestShare() {
        return null;
    }

    /**
     * The keys of one partition.
     *
     * @param name the partition with its separator; empty for the keys that have none
     */
    record Share(String name, long keyBytes, ManagedState.@Nullable Key oldest) {}

    /**
     * What keys may use if small partitions have a reserve: their half of the limit, and twice as much. Replay depends
     * on it.
     */
    static long withReserve(long limitBytes) {
        return limitBytes / 2 + limitBytes;
    }

    void retain(Retention next);

    Retention retention();

    /** Like the count and the sizes, this may include a dropped key whose rows have not been deleted yet. */
    ManagedState.@Nullable Key oldest();

    int count();

    /** The size of the keys without their replies. */
    long keyBytes();

    long bytes();

    /** How much of {@link #keyBytes} has expired. It may stop counting once that is enough for any command's keys. */
    default long expiredBytes() {
        return 0;
    }

    /** Whether keys of this size can be added within a limit, without dropping another early. */
    default boolean hasRoom(long addedBytes, long bytesMax) {
        return keyBytes() + addedBytes <= Math.min(bytesMax, retention().bytes()) / 2;
    }

    /** Returns all retained keys, oldest first. */
    List<ManagedState.Key> copy();

    /** Whether it still stores keys or replies beyond its size limit, which later entries delete. */
    default boolean exceedsLimit() {
        return false;
    }
}
