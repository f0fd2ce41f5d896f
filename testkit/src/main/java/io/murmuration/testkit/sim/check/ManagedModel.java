package io.murmuration.testkit.sim.check;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ManagedState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A plain model of a group's timers, effects and idempotency keys. It shares no code with the production tables. Not
 * thread-safe.
 */
final class ManagedModel {
    /** What a key counts against the retention, besides its characters. Replay of stored logs depends on it. */
    private static final int KEY_BYTES = 144;

    /** In the order in which they were scheduled. */
    private final Map<String, Timer> timers = new LinkedHashMap<>();

    private final Map<String, ArrayDeque<Effect>> effects = new LinkedHashMap<>();
    private final Map<String, Key> keys = new LinkedHashMap<>();
    private long timersHash;
    private long effectsHash;
    private long keysHash;
    private long keyBytes;
    private int backlog;
    ManagedState.Retention retention;
    int version;

    record Timer(String key, long dueMillis, Object command) {}

    record Effect(String key, UUID id, long index, Object value) {}

    record Key(String key, long fingerprint, long index, long elapsedMillis) {}

    /** The sizes and hashes of the tables, which are cheap enough to keep for every index. */
    record Summary(
            int timers,
            long timersHash,
            int effects,
            long effectsHash,
            int keys,
            long keysHash,
            ManagedState.Retention retention,
            int version) {}

    ManagedModel(ManagedState state, Codec codec) {
        retention = state.retention();
        version = state.version();
        state.timers().forEach(each -> schedule(new Timer(each.key(), each.dueMillis(), codec.decode(each.command()))));
        state.effects()
                .forEach(each -> emit(new Effect(each.key(), each.id(), each.index(), codec.decode(each.value()))));
        state.keys().forEach(each -> use(new Key(each.key(), each.fingerprint(), each.index(), each.elapsedMillis())));
    }

    Summary summary() {
        return new Summary(timers.size(), timersHash, backlog, effectsHash, keys.size(), keysHash, retention, version);
    }

    private static long hash(Record row) {
        long hash = row.hashCode() * 0x9E3779B97F4A7C15L;
        return hash ^ hash >>> 29;
    }

    // ---- timers

    void schedule(Timer timer) {
        cancel(timer.key());
        timers.put(timer.key(), timer);
        timersHash += hash(timer);
    }

    void cancel(String key) {
        Timer timer = timers.remove(key);
        timersHash -= timer == null ? 0 : hash(timer);
    }

    /** Of timers that are due together, the one that was scheduled first. */
    @Nullable
    Timer nextTimer() {
        return timers.values().stream()
                .min(Comparator.comparingLong(Timer::dueMillis))
                .orElse(null);
    }

    // ---- effects

    void emit(Effect effect) {
        effects.computeIfAbsent(effect.key(), key -> new ArrayDeque<>()).add(effect);
        effectsHash += hash(effect);
        backlog++;
    }

    @Nullable
    Effect nextEffect(String key) {
        ArrayDeque<Effect> queue = effects.get(key);
        return queue == null ? null : queue.peek();
    }

    void complete(Effect effect) {
        effects.computeIfPresent(effect.key(), (key, queue) -> {
            queue.remove();
            return queue.isEmpty() ? null : queue;
        });
        effectsHash -= hash(effect);
        backlog--;
    }

    int backlog() {
        return backlog;
    }

    int backlog(String key) {
        ArrayDeque<Effect> queue = effects.get(key);
        return queue == null ? 0 : queue.size();
    }

    /** The undelivered effects of each key, in order. */
    List<Collection<Effect>> queues() {
        return new ArrayList<>(effects.values());
    }

    // ---- idempotency keys

    @Nullable
    Key key(String key) {
        return keys.get(key);
    }

    void use(Key key) {
        keys.put(key.key(), key);
        keysHash += hash(key);
        keyBytes += KEY_BYTES + key.key().length();
    }

    /** Drops the keys that are too old, and the oldest ones beyond half of the retention's bytes. */
    void expireKeys(long elapsedMillis) {
        while (!keys.isEmpty()) {
            Key oldest = keys.values().iterator().next();
            if (elapsedMillis - oldest.elapsedMillis() <= retention.millis() && keyBytes <= retention.bytes() / 2) {
                return;
            }
            keys.remove(oldest.key());
            keysHash -= hash(oldest);
            keyBytes -= KEY_BYTES + oldest.key().length();
        }
    }
}
