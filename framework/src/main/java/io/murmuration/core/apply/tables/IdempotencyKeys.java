package io.murmuration.core.apply.tables;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Retention;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The used idempotency keys and their replies, oldest first. Replicated state. Not thread-safe; on the hot path.
 *
 * <p>Which keys are retained decides whether a command is applied, so it must not depend on the size of replies, which
 * can differ between application versions. Keys therefore have a limit of their own, half of the bytes. When keys and
 * replies together exceed the whole limit, the oldest replies are evicted, and their keys stay.
 */
public final class IdempotencyKeys {
    /** The approximate heap use of a key in bytes, excluding its characters. Replay depends on it: never change it. */
    private static final int KEY_OVERHEAD = 144;

    private static final int REPLY_OVERHEAD = 48;

    private final Map<String, ManagedState.Key> byKey = new HashMap<>();
    /** All of these are older than those in {@link #withReply}. */
    private final ArrayDeque<ManagedState.Key> withoutReply = new ArrayDeque<>(0);

    private final ArrayDeque<ManagedState.Key> withReply = new ArrayDeque<>(0);
    private Retention retention;
    private long keyBytes;
    private long replyBytes;

    public IdempotencyKeys(Retention retention, List<ManagedState.Key> restored) {
        this.retention = retention;
        restored.forEach(this::add);
    }

    /** Drops the keys that have expired at this elapsed time. */
    public void at(long elapsedMillis) {
        for (ManagedState.Key key = oldest();
                key != null && elapsedMillis - key.elapsedMillis() > retention.millis();
                key = oldest()) {
            dropOldest();
        }
    }

    public ManagedState.@Nullable Key get(String key) {
        return byKey.get(key);
    }

    /** The first of these spellings that is retained. An earlier release may have used each for its own command. */
    public ManagedState.@Nullable Key firstOf(List<String> spellings) {
        for (String spelling : spellings) {
            ManagedState.Key used = get(spelling);
            if (used != null) {
                return used;
            }
        }
        return null;
    }

    /** Adds a key that is not retained. */
    public void add(ManagedState.Key key) {
        byKey.put(key.key(), key);
        withReply.add(key);
        keyBytes += KEY_OVERHEAD + key.key().length();
        replyBytes += size(key.reply());
        shrink();
    }

    public void retain(Retention next) {
        retention = next;
        shrink();
    }

    private void shrink() {
        while (keyBytes > retention.bytes() / 2) {
            dropOldest();
        }
        while (bytes() > retention.bytes()) {
            ManagedState.Key key = withReply.remove();
            ManagedState.Key bare = new ManagedState.Key(
                    key.key(),
                    key.fingerprint(),
                    key.index(),
                    key.elapsedMillis(),
                    ReplyLimits.placeholder(key.reply()),
                    key.contents());
            replyBytes -= size(key.reply());
            withoutReply.add(bare);
            byKey.put(bare.key(), bare);
        }
    }

    private void dropOldest() {
        ManagedState.Key key = withoutReply.isEmpty() ? withReply.remove() : withoutReply.remove();
        byKey.remove(key.key());
        keyBytes -= KEY_OVERHEAD + key.key().length();
        replyBytes -= size(key.reply());
    }

    private static int size(Reply reply) {
        return reply.equals(ReplyLimits.placeholder(reply)) ? 0 : REPLY_OVERHEAD + ReplyLimits.size(reply);
    }

    public ManagedState.@Nullable Key oldest() {
        return withoutReply.isEmpty() ? withReply.peek() : withoutReply.peek();
    }

    public Retention retention() {
        return retention;
    }

    public int count() {
        return byKey.size();
    }

    public long bytes() {
        return keyBytes + replyBytes;
    }

    /** Copies the references, oldest first. */
    public List<ManagedState.Key> copy() {
        List<ManagedState.Key> all = new ArrayList<>(count());
        all.addAll(withoutReply);
        all.addAll(withReply);
        return all;
    }
}
