package io.murmuration.core.apply.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.HeapEffects;
import io.murmuration.core.apply.tables.HeapKeys;
import io.murmuration.core.apply.tables.HeapTimers;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.ManagedState.Parked;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.ManagedState.SetAside;
import io.murmuration.core.model.ManagedState.Timer;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.machine.MachineOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies the same random operations to the heap's tables and to rows, which are now and then reopened. */
class ManagedRowsTest {
    private static final MachineOptions.Backlog LIMIT = new MachineOptions.Backlog(200, 1 << 20);
    private static final List<String> ODD_KEYS = List.of("", "\uD800", "k".repeat(70_000), "sha256:x", "k1\0", "é😀");

    private final EntityStore store = new EntityStore(RowTable.empty(new NoCodec(), 0));
    private final ManagedRows rows = new ManagedRows(store);

    private static final class NoCodec implements Codec {
        @Override
        public Encoded encode(Object value) {
            throw new AssertionError("Rows must not depend on the application's classes.");
        }

        @Override
        public Object decode(Encoded encoded) {
            return encode(encoded);
        }
    }

    private static String key(Random random, int among) {
        return random.nextInt(200) == 0 ? ODD_KEYS.get(random.nextInt(ODD_KEYS.size())) : "k" + random.nextInt(among);
    }

    private static Encoded value(int number) {
        return new Encoded(-number, "Type" + number % 3, new byte[number % 200]);
    }

    private List<Row> stored() {
        List<Row> all = new ArrayList<>();
        rows.scan(new byte[0], new byte[0], all::add);
        return all;
    }

    private void assertOnlyMarkersRemain() {
        assertThat(stored()).hasSize(RowKind.values().length);
        assertThat(store.table().size()).isZero();
    }

    @Test
    void timersOnTheClockAreFoundFromAnyTime() {
        Random random = new Random(1);
        HeapTimers heap = new HeapTimers(List.of());
        RowTimers timers = new RowTimers(rows, RowCounters.INITIAL.timers());
        for (int step = 0; step < 3_000; step++) {
            String key = "k" + random.nextInt(12);
            int due = random.nextInt(40);
            boolean cancels = random.nextInt(3) == 0;
            for (Timers each : List.of(heap, timers)) {
                if (cancels) {
                    each.cancel(key);
                } else {
                    each.schedule(key, due, value(due), new ManagedState.OnClock());
                }
            }
            int from = step / 70 + random.nextInt(4);
            int until = from + random.nextInt(20);
            assertThat(timers.firstOnClock(from)).isEqualTo(heap.firstOnClock(from));
            assertThat(timers.dueOnClock(from, until, 3)).isEqualTo(heap.dueOnClock(from, until, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 60, 1_500})
    void timersBehaveAsInTheHeap(int seed) {
        Random random = new Random(seed);
        HeapTimers heap = new HeapTimers(List.of());
        RowTimers timers = new RowTimers(rows, RowCounters.INITIAL.timers());
        for (int step = 0; step < 5_000; step++) {
            String key = key(random, seed);
            String queue = "q" + random.nextInt(12);
            int choice = random.nextInt(100);
            int due = step / 10 + random.nextInt(100);
            for (Timers each : List.of(heap, timers)) {
                change(each, choice, key, queue, due);
            }
            assertThat(timers.get(key)).isEqualTo(heap.get(key));
            assertThat(timers.first()).isEqualTo(heap.first());
            assertThat(timers.firstIn(queue)).isEqualTo(heap.firstIn(queue));
            assertThat(timers.countIn(queue)).isEqualTo(heap.countIn(queue));
            assertThat(timers.firstSetAside()).isEqualTo(heap.firstSetAside());
            if (step % 250 == 0) {
                assertThat(timers.due(due, 1_000)).isEqualTo(heap.due(due, 1_000));
                assertThat(timers.queuesAfter("")).containsExactlyInAnyOrderElementsOf(heap.queuesAfter(""));
                assertThat(paged(timers))
                        .isEqualTo(heap.copy())
                        .isEqualTo(timers.copy())
                        .hasSize(timers.count());
                timers = random.nextBoolean() ? timers : new RowTimers(rows, timers.counters());
            }
        }
        for (Timer timer : heap.copy()) {
            timers.cancel(timer.key());
        }
        assertOnlyMarkersRemain();
        assertThat(timers.counters().lists()).hasSize(3);
    }

    private static void change(Timers timers, int choice, String key, String queue, long due) {
        Timer timer = choice % 3 == 0 ? timers.get(key) : choice % 3 == 1 ? timers.first() : timers.firstIn(queue);
        if (choice < 55 || timer == null) {
            timers.schedule(key, due, value(choice));
        } else if (choice < 80) {
            timers.cancel(timer.key());
        } else if (choice < 98) {
            timers.hold(timer, choice < 90 ? new Parked(queue) : choice < 96 ? new SetAside("why") : null);
        } else if (timers.setAsideCount() > 0) {
            timers.retryAll();
        }
    }

    private static List<Timer> paged(RowTimers timers) {
        List<Timer> all = new ArrayList<>();
        for (RowPage<Timer> page = timers.page(0, -1, 37); ; ) {
            page.items().forEach(item -> all.add(item.value()));
            if (!page.more()) {
                return all;
            }
            Timer last = all.get(all.size() - 1);
            page = timers.page(last.dueMillis(), last.sequence(), 37);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 30})
    void effectsBehaveAsInTheHeap(int seed) {
        Random random = new Random(seed);
        HeapEffects heap = new HeapEffects(List.of());
        RowEffects effects = new RowEffects(rows, RowCounters.INITIAL.effects());
        for (int step = 0; step < 3_000; step++) {
            String key = key(random, seed);
            String name = ManagedState.nameOf(key);
            boolean adds = random.nextInt(100) < (step % 1_000 < 500 ? 60 : 25);
            String id = new UUID(-1, step - random.nextInt(20)).toString();
            for (EffectBacklog each : List.of(heap, effects)) {
                Effect removed = step % 5 == 0 ? each.find(id) : step % 5 == 1 ? each.oldest() : each.first(name);
                if (adds) {
                    each.add(new Effect(key, new UUID(-1, step), step, step, value(step)));
                } else if (removed != null) {
                    each.remove(ManagedState.nameOf(removed.key()), removed);
                }
            }
            assertThat(effects.first(name)).isEqualTo(heap.first(name));
            assertThat(effects.whyFull(name, LIMIT)).isEqualTo(heap.whyFull(name, LIMIT));
            assertThat(effects.whyAnyFull(LIMIT) == null).isEqualTo(heap.whyAnyFull(LIMIT) == null);
            assertThat(effects.bytes()).isEqualTo(heap.bytes());
            if (step % 150 == 0) {
                assertPaged(effects, heap.copy());
                effects = new RowEffects(rows, effects.counters());
            }
        }
        for (Effect effect : heap.copy()) {
            effects.remove(ManagedState.nameOf(effect.key()), effect);
        }
        assertOnlyMarkersRemain();
    }

    private static void assertPaged(RowEffects effects, List<Effect> expected) {
        expected.sort(Comparator.comparingLong(Effect::index));
        Map<String, Integer> seen = new HashMap<>();
        long after = -1;
        for (int from = 0; from < expected.size(); from += 7) {
            RowPage<Effect> page = effects.page(after, 7);
            assertThat(page.more()).isEqualTo(from + 7 < expected.size());
            assertThat(page.items())
                    .map(RowPage.Item::value)
                    .isEqualTo(expected.subList(from, Math.min(from + 7, expected.size())));
            for (RowPage.Item<Effect> item : page.items()) {
                assertThat(item.ahead()).isEqualTo(seen.merge(item.value().key(), 1, Integer::sum) - 1);
                after = item.sequence();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {40, 400})
    void theSameKeysAreRetainedAsInTheHeap(int seed) {
        Random random = new Random(seed);
        HeapKeys heap = new HeapKeys(Retention.INITIAL, List.of());
        RowKeys keys = new RowKeys(rows, Retention.INITIAL, RowCounters.INITIAL.keys());
        long now = 0;
        for (int step = 0; step < 5_000; step++) {
            now += random.nextInt(150) == 0 ? random.nextInt(600) : 1;
            String name = "k" + random.nextInt(seed);
            Retention next = new Retention(1 + random.nextInt(600), 4_096 + random.nextInt(60_000));
            boolean changes = random.nextInt(100) == 0;
            for (IdempotencyKeys each : List.of(heap, keys)) {
                each.at(now);
                if (changes) {
                    each.retain(next);
                } else if (each.get(name) == null) {
                    each.add(new ManagedState.Key(name, -step, step, now, new Reply.Replied(value(step)), step));
                }
            }
            keys.deleteDropped();
            assertThat(keys.copy())
                    .map(ManagedState.Key::index)
                    .isEqualTo(heap.copy().stream().map(ManagedState.Key::index).toList());
            keys = step % 97 == 0 ? new RowKeys(rows, keys.retention(), keys.counters()) : keys;
        }
        keys.at(Long.MAX_VALUE);
        for (int left = keys.count(); left > 0; left--) {
            keys.deleteDropped();
        }
        assertOnlyMarkersRemain();
        assertThat(keys.bytes()).isZero();
    }

    @Test
    void theOldestRepliesMakeRoomAndTheirKeysStay() {
        Retention retention = new Retention(1_000, 32_768);
        HeapKeys heap = new HeapKeys(retention, List.of());
        RowKeys keys = new RowKeys(rows, retention, RowCounters.INITIAL.keys());
        for (int step = 0; step < 100; step++) {
            ManagedState.Key key = new ManagedState.Key(
                    "k" + step, step, step, 0, new Reply.Declined("x".repeat(step == 90 ? 4_000 : step)));
            heap.add(key);
            keys.add(key);
            assertThat(keys.bytes()).isEqualTo(heap.bytes());
        }
        assertThat(keys.copy()).isEqualTo(heap.copy()).hasSize(100);
        assertThat(IdempotencyKeys.sizeOf(keys.get("k0").reply())).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 40, 2_000})
    void aLargePartitionLosesItsOldestKeyAndNothingIsLeftBehind(int partitions) {
        Random random = new Random(partitions);
        RowKeys keys = new RowKeys(rows, new Retention(400, 24_000), RowCounters.INITIAL.keys());
        Map<String, String> partitionOf = new HashMap<>();
        long now = 0;
        for (int step = 0; step < 1_500; step++) {
            now += random.nextInt(300) == 0 ? random.nextInt(600) : 1;
            rows.begin(step);
            keys.at(now);
            String name = "k" + random.nextInt(500);
            if (keys.get(name) == null) {
                partitionOf.put(name, random.nextInt(1 + random.nextInt(partitions)) + "/");
                keys.charge(new KeyedCommand.Account('/', false, partitionOf.get(name)));
                keys.add(new ManagedState.Key(name, -step, step, now, new Reply.Replied(value(step)), step));
            }
            List<String> expected = new ArrayList<>(
                    keys.copy().stream().map(ManagedState.Key::key).toList());
            while (expected.stream().mapToInt(IdempotencyKeys::sizeOf).sum() > 12_000) {
                expected.remove(nextToEvict(expected, partitionOf));
            }
            keys.deleteDropped();
            assertThat(keys.copy().stream().map(ManagedState.Key::key).toList()).isEqualTo(expected);
            assertThat(keys.bytes()).isLessThanOrEqualTo(24_000);
            keys = step % 97 == 0 ? new RowKeys(rows, keys.retention(), keys.counters()) : keys;
        }
        keys.at(Long.MAX_VALUE);
        for (int left = keys.count(); left > 0; left--) {
            keys.deleteDropped();
        }
        assertOnlyMarkersRemain();
        assertThat(keys.bytes()).isZero();
    }

    /** The oldest key of the largest partition, or that of all if the partition is small or has only one. */
    private static String nextToEvict(List<String> keys, Map<String, String> partitionOf) {
        Map<String, Integer> sizes = new HashMap<>();
        keys.forEach(key -> sizes.merge(partitionOf.get(key), IdempotencyKeys.sizeOf(key), Integer::sum));
        Map<String, Integer> ranks = new HashMap<>(sizes);
        ranks.replaceAll((partition, bytes) -> bytes - bytes % Integer.highestOneBit(bytes / 16));
        Integer most = Collections.max(ranks.values());
        String oldest = keys.stream()
                .filter(key -> most.equals(ranks.get(partitionOf.get(key))))
                .findFirst()
                .orElseThrow();
        int own = sizes.get(partitionOf.get(oldest));
        int total = keys.stream().mapToInt(IdempotencyKeys::sizeOf).sum();
        return own > IdempotencyKeys.sizeOf(oldest) && 32 * own > total ? oldest : keys.get(0);
    }

    @Test
    void noEntryRewritesAllRows() {
        RowKeys keys = new RowKeys(rows, Retention.INITIAL, RowCounters.INITIAL.keys());
        RowTimers timers = new RowTimers(rows, RowCounters.INITIAL.timers());
        for (int step = 0; step < 1_000; step++) {
            keys.add(new ManagedState.Key("k" + step, step, step, 0, Reply.Replied.VOID));
            timers.adopt(new Timer("k" + step, 0, 0, value(step), new SetAside("why")));
        }
        rows.begin(1);
        keys.retain(new Retention(1, 4_096));
        keys.at(2);
        keys.add(new ManagedState.Key("k500", 0, 1_000, 2, Reply.Replied.VOID));
        keys.deleteDropped();
        timers.retryAll();

        assertThat(rows.writtenBytes())
                .as("fewer than 40 writes")
                .isLessThan(40 * new RowTable.Edit(new byte[0], 0, null).bytes());
        assertThat(keys.copy()).map(ManagedState.Key::key).containsExactly("k500");
        assertThat(timers.due(0, 1_000)).isEqualTo(1_000);
    }

    /** Stored rows must stay readable, so another form needs a new kind of row. */
    @Test
    void theStoredFormIsFixed() {
        rows.ownedBy(new byte[] {'a'});
        RowTimers timers = new RowTimers(rows, RowCounters.INITIAL.timers());
        timers.schedule("é", 300, value(1));
        timers.adopt(new Timer("", 5, 0, value(2), new Parked("q")));
        timers.adopt(new Timer("t", 5, 0, value(3), new SetAside("why")));
        RowEffects effects = new RowEffects(rows, RowCounters.INITIAL.effects());
        RowKeys keys = new RowKeys(rows, Retention.INITIAL, RowCounters.INITIAL.keys());
        List<Reply> replies = List.of(
                new Reply.Replied(value(4)),
                new Reply.Declined("no"),
                new Reply.Declined("no", value(5)),
                new Reply.Unencodable("large"),
                new Reply.Aborted(Reply.Aborted.Cause.FOLD_THREW, "threw"));
        for (Reply reply : replies) {
            keys.add(new ManagedState.Key("k" + keys.count(), -1, 2, 3, reply, 4));
            effects.add(new Effect("q", new UUID(-1, keys.count()), 7, 8, value(6), 9));
        }
        CRC32 checksum = new CRC32();
        for (Row row : stored()) {
            checksum.update(row.key());
            checksum.update(row.value());
        }

        assertThat(keys.copy()).map(ManagedState.Key::reply).isEqualTo(replies);
        assertThat(checksum.getValue()).isEqualTo(3_976_389_089L);
    }
}
