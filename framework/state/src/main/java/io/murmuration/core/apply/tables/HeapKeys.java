package io.murmuration.core.apply.tables;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Retention;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps idempotency keys in the heap. */
public final class HeapKeys implements IdempotencyKeys {
    private final Map<String, ManagedState.Key> byKey = new HashMap<>();
    /** All of these are older than those in {@link #withReply}. */
    private final ArrayDeque<ManagedState.Key> withoutReply = new ArrayDeque<>(0);

    private final ArrayDeque<ManagedState.Key> withReply = new ArrayDeque<>(0);
    private Retention retention;
    private long keyBytes;
    private long replyBytes;

    public HeapKeys(Retention retention, List<ManagedState.Key> restored) {
        this.retention = retention;
        restored.forEach(this::add);
    }

    @Override
    public void at(long elapsedMillis) {
        for (ManagedState.Key key = oldest();
                key != null && elapsedMillis - key.elapsedMillis() > retention.millis();
                key = oldest()) {
            dropOldest();
        }
    }

    @Override
    public ManagedState.@Nullable Key get(String key) {
        return byKey.get(key);
    }

    @Override
    public void add(ManagedState.Key key) {
        byKey.put(key.key(), key);
        withReply.add(key);
        keyBytes += IdempotencyKeys.sizeOf(key.key());
        replyBytes += IdempotencyKeys.sizeOf(key.reply());
        shrink();
    }

    @Override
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
            ManagedState.Key bare = IdempotencyKeys.withoutReply(key);
            replyBytes -= IdempotencyKeys.sizeOf(key.reply());
            withoutReply.add(bare);
            byKey.put(bare.key(), bare);
        }
    }

    private void dropOldest() {
        ManagedState.Key key = withoutReply.isEmpty() ? withReply.remove() : withoutReply.remove();
        byKey.remove(key.key());
        keyBytes -= IdempotencyKeys.sizeOf(key.key());
        replyBytes -= IdempotencyKeys.sizeOf(key.reply());
    }

    @Override
    public ManagedState.@Nullable Key oldest() {
        return withoutReply.isEmpty() ? withReply.peek() : withoutReply.peek();
    }

    @Override
    public Retention retention() {
        return retention;
    }

    @Override
    public int count() {
        return byKey.size();
    }

    @Override
    public List<ManagedState.Key> copy() {
        List<ManagedState.Key> all = new ArrayList<>(count());
        all.addAll(withoutReply);
        all.addAll(withReply);
        return all;
    }

    @Override
    public long keyBytes() {
        return keyBytes;
    }

    @Override
    public long bytes() {
        return keyBytes + replyBytes;
    }
}
