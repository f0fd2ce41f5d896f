package io.murmuration.testkit.sim.check;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.KeyedCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A plain model of a group's timers, effects and idempotency keys. It shares no code with the production tables. Not
 * thread-safe.
 */
final class ManagedModel {
    /** What a key counts against the retention, besides its characters. Replay of stored logs depends on it. */
    private static final int KEY_BYTES = 144;

    /** What a timer that is set aside waits for. No effect key has an empty name. */
    static final String OPERATOR = "";

    /** What a timer with a wall-clock time waits for. No effect key has a name with a lone surrogate. */
    static final String CLOCK = "\ud800";

    /** In the order in which they were scheduled. */
    private final Map<String, Timer> timers = new LinkedHashMap<>();

    private final Map<String, ArrayDeque<Effect>> effects = new LinkedHashMap<>();
    private final Map<String, Key> keys = new LinkedHashMap<>();

    /** The partition of each key, with its separator. */
    private final Map<String, String> partitions = new HashMap<>();

    /** The last one that a leader has logged. */
    private KeyedCommand.@Nullable Account account;

    /** The keys that are gone but still stored, and those whose partition the replicas have yet to look up. */
    private int undeleted;

    private int unlisted;
    private long timersHash;
    private long effectsHash;
    private long keysHash;
    private long keyBytes;
    private int backlog;
    ManagedState.Retention retention;
    int version;

    /** The kinds of work that an operator has held, as bits. */
    int held;

    /** @param waitsFor the name of the effect key for which it is parked, {@link #OPERATOR}, {@link #CLOCK}, or null */
    record Timer(
            String key,
            long dueMillis,
            Object command,
            @Nullable String waitsFor) {
        Timer(String key, long dueMillis, Object command) {
            this(key, dueMillis, command, null);
        }
    }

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
            int version,
            int held) {}

    ManagedModel(ManagedState state, Codec codec) {
        retention = state.retention();
        version = state.version();
        held = state.held();
        state.timers()
                .forEach(each -> schedule(
                        new Timer(each.key(), each.dueMillis(), codec.decode(each.command()), waitsFor(each.hold()))));
        state.effects()
                .forEach(each -> emit(new Effect(each.key(), each.id(), each.index(), codec.decode(each.value()))));
        state.keys().forEach(each -> use(new Key(each.key(), each.fingerprint(), each.index(), each.elapsedMillis())));
    }

    static @Nullable String waitsFor(ManagedState.@Nullable Hold hold) {
        if (hold instanceof ManagedState.OnClock) {
            return CLOCK;
        }
        return hold instanceof ManagedState.Parked parked ? parked.queue() : hold == null ? null : OPERATOR;
    }

    Summary summary() {
        return new Summary(
                timers.size(), timersHash, backlog, effectsHash, keys.size(), keysHash, retention, version, held);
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

    /** Keeps the timer's place in the order of scheduling. */
    void hold(Timer timer, @Nullable String waitsFor) {
        Timer held = new Timer(timer.key(), timer.dueMillis(), timer.command(), waitsFor);
        timers.put(timer.key(), held);
        timersHash += hash(held) - hash(timer);
    }

    @Nullable
    Timer nextTimer() {
        return nextTimer(null);
    }

    /** Of timers that wait for the same and are due together, the one that was scheduled first. */
    @Nullable
    Timer nextTimer(@Nullable String waitsFor) {
        return earliest(timer -> Objects.equals(timer.waitsFor(), waitsFor));
    }

    /** The first timer with a wall-clock time that is not before this one. */
    @Nullable
    Timer nextOnClock(long fromMillis) {
        return earliest(timer -> CLOCK.equals(timer.waitsFor()) && timer.dueMillis() >= fromMillis);
    }

    /** The first timer with a wall-clock time whose key has a prefix. */
    @Nullable
    Timer nextOnClock(String prefix) {
        return earliest(timer -> CLOCK.equals(timer.waitsFor()) && timer.key().startsWith(prefix));
    }

    /** Whether an earlier timer is parked for the effect key with this name. */
    boolean isBehind(Timer timer, String queue) {
        return !timer.equals(earliest(each -> each.equals(timer) || queue.equals(each.waitsFor())));
    }

    private @Nullable Timer earliest(Predicate<Timer> among) {
        return timers.values().stream()
                .filter(among)
                .min(Comparator.comparingLong(Timer::dueMillis))
                .orElse(null);
    }

    List<Timer> timers() {
        return List.copyOf(timers.values());
    }

    // ---- effects

    void emit(Effect effect) {
        effects.computeIfAbsent(ManagedState.nameOf(effect.key()), key -> new ArrayDeque<>())
                .add(effect);
        effectsHash += hash(effect);
        backlog++;
    }

    @Nullable
    Effect nextEffect(String key) {
        ArrayDeque<Effect> queue = effects.get(ManagedState.nameOf(key));
        return queue == null ? null : queue.peek();
    }

    void complete(Effect effect) {
        effects.computeIfPresent(ManagedState.nameOf(effect.key()), (key, queue) -> {
            queue.remove(effect);
            return queue.isEmpty() ? null : queue;
        });
        effectsHash -= hash(effect);
        backlog--;
    }

    int backlog() {
        return backlog;
    }

    int backlog(String key) {
        ArrayDeque<Effect> queue = effects.get(ManagedState.nameOf(key));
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

    void charge(KeyedCommand.@Nullable Account logged) {
        if (logged != null) {
            unlisted = account == null ? keys.size() + undeleted : unlisted;
            account = logged;
        }
    }

    void use(Key key, String partition) {
        partitions.put(key.key(), partition);
        unlisted += unlisted > 0 ? 1 : 0;
        use(key);
    }

    private void use(Key key) {
        keys.put(key.key(), key);
        keysHash += hash(key);
        keyBytes += KEY_BYTES + key.key().length();
    }

    /** Whether the keys fit into their half of the retention's bytes, and any reserve for small partitions. */
    boolean keysFit() {
        return keyBytes <= retention.bytes() / 2 + (account != null && account.refuses() ? retention.bytes() : 0);
    }

    /** The same with more keys, and under a limit that may not have been logged yet. */
    boolean keysFit(List<String> added, long bytesMax) {
        long addedBytes =
                added.stream().mapToLong(key -> KEY_BYTES + key.length()).sum();
        return keyBytes + addedBytes <= Math.min(bytesMax, retention.bytes()) / 2;
    }

    /** Drops the keys that are too old, and without partitions the oldest ones beyond half of the retention's bytes. */
    void expireKeys(long elapsedMillis) {
        while (!keys.isEmpty()) {
            Key oldest = keys.values().iterator().next();
            if (elapsedMillis - oldest.elapsedMillis() <= retention.millis() && (account != null || keysFit())) {
                return;
            }
            drop(oldest);
            undeleted++;
        }
    }

    /**
     * Does what one entry may: it deletes eight keys, first those that are gone, then those of the largest partition.
     */
    void evictKeys() {
        unlisted = Math.max(0, unlisted - 32);
        for (int left = 8; left > 0; left--) {
            if (undeleted > 0) {
                undeleted--;
            } else if (account != null && unlisted == 0 && !keysFit()) {
                drop(nextToEvict());
            }
        }
    }

    /**
     * Only the five leading bits of a size count. The oldest of all goes if that partition has only one key, or at most
     * 1/32 of the bytes.
     */
    private Key nextToEvict() {
        Map<String, Long> sizes = new HashMap<>();
        keys.keySet().forEach(key -> sizes.merge(partitionOf(key), (long) KEY_BYTES + key.length(), Long::sum));
        sizes.replaceAll((partition, bytes) -> {
            int ignored = Long.SIZE - Long.numberOfLeadingZeros(bytes) - 5;
            return bytes >> ignored << ignored;
        });
        Long most = Collections.max(sizes.values());
        Key oldest = keys.values().stream()
                .filter(key -> most.equals(sizes.get(partitionOf(key.key()))))
                .findFirst()
                .orElseThrow();
        LongSummaryStatistics own = keys.keySet().stream()
                .filter(key -> partitionOf(key).equals(partitionOf(oldest.key())))
                .mapToLong(key -> KEY_BYTES + key.length())
                .summaryStatistics();
        return own.getCount() > 1 && 32 * own.getSum() > keyBytes
                ? oldest
                : keys.values().iterator().next();
    }

    private String partitionOf(String key) {
        return partitions.getOrDefault(key, "");
    }

    private void drop(Key key) {
        keys.remove(key.key());
        partitions.remove(key.key());
        keysHash -= hash(key);
        keyBytes -= KEY_BYTES + key.key().length();
    }
}
