package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.entries;
import static io.murmuration.core.log.Logs.id;
import static io.murmuration.core.log.Logs.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LogTailTest {
    @Test
    void knowsTheBaseButNothingBelow() {
        LogTail tail = Logs.tail(id(3, 2), entries(4, 2, 3));

        assertThat(tail.id(3)).isEqualTo(id(3, 2));
        assertThat(tail.term(5)).isEqualTo(3);
        assertThat(tail.lastIndexUpToTerm(2, 5)).isEqualTo(4);
        assertThat(tail.lastIndexUpToTerm(1, 5)).isEqualTo(3);
        assertThatThrownBy(() -> tail.id(2)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void refusesAGapAndAFallingTerm() {
        LogTail tail = Logs.tail(EntryId.NONE, entries(1, 2));

        assertThatThrownBy(() -> tail.append(entries(3, 2))).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> tail.append(entries(1, 2))).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> tail.append(entries(2, 1))).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void sliceIsBoundedByBytesButHoldsAtLeastOneEntry() {
        LogTail tail = Logs.tail(EntryId.NONE, entries(1, 1, 1, 1, 1));
        long size = tail.entry(1).size();

        assertThat(tail.slice(1, 4, 2 * size)).hasSize(2);
        assertThat(tail.slice(2, 4, 2 * size + 1)).hasSize(2);
        assertThat(tail.slice(2, 3, 1)).hasSize(1);
        assertThat(tail.slice(3, 4, 99 * size)).isEqualTo(entries(3, 1, 1));
    }

    @Test
    void sharesTheSliceAmongFollowersThatKeepPace() {
        LogTail tail = Logs.tail(EntryId.NONE, entries(1, 1));
        List<Entry> batch = entries(2, 1, 1);

        tail.append(batch);

        assertThat(tail.slice(2, 3, 1 << 20)).isSameAs(batch);
    }

    @Test
    void largeCommandsAreKeptWithoutCopyingThem() {
        PackedEntries packed = new PackedEntries(1);
        Payload large = new Payload.Proposed(1, 1, 1, new Encoded(1, "m", new byte[Entry.SHARED_BYTES_MIN]));
        for (long index = 1; index <= 70_000; index++) {
            packed.add(new Entry(id(index, 1), 0, large));
        }

        packed.dropTo(69_990);

        assertThat(packed.get(id(69_991, 1)).payload()).isSameAs(large);
        assertThat(packed.bytes()).isEqualTo(10 * packed.size(70_000));
    }

    @Test
    void oldEntriesAreStoredEncodedAndReadBackUnchanged() {
        LogTail tail = Logs.tail(EntryId.NONE, List.of());
        List<Entry> all = new ArrayList<>();
        for (long index = 1; tail.bytes() < 5 * settings().recentBytes(); index++) {
            Entry entry = new Entry(
                    id(index, 1 + index / 1_000),
                    -index,
                    new Payload.Proposed(
                            index << 40,
                            Long.MAX_VALUE - index,
                            index,
                            new Encoded(-1, "m" + index % 3, new byte[(int) (index % 500)])));
            tail.append(List.of(entry));
            all.add(entry);
        }

        assertThat(tail.slice(1, tail.lastIndex(), Long.MAX_VALUE)).isEqualTo(all);
        assertThat(tail.slice(1, 2, Long.MAX_VALUE).get(0)).isNotSameAs(all.get(0));
        assertThat(tail.entry(tail.lastIndex())).isSameAs(all.get(all.size() - 1));
    }

    @Test
    void appliedEntriesAreKeptOnlyInEncodedForm() {
        LogTail tail = Logs.tail(EntryId.NONE, List.of());
        append(tail, 4_000);
        Entry applied = tail.entry(3);
        Entry open = tail.entry(4);

        tail.applied(3);

        assertThat(tail.entry(3)).isEqualTo(applied).isNotSameAs(applied);
        assertThat(tail.entry(4)).isSameAs(open);
    }

    @Test
    void releasesTheLastSliceOnceAllIsApplied() {
        LogTail tail = Logs.tail(EntryId.NONE, List.of());
        append(tail, 1 << 10);
        long last = tail.lastIndex();
        List<Entry> sent = tail.slice(last, last, Long.MAX_VALUE);

        tail.applied(last);

        assertThat(tail.slice(last, last, Long.MAX_VALUE)).isEqualTo(sent).isNotSameAs(sent);
    }

    @Test
    void aLogThatKeepsItsLengthTakesNoMoreMemory() {
        LogTail tail = Logs.tail(EntryId.NONE, List.of());
        append(tail, 8 << 20);

        tail.dropTo(tail.indexBefore(tail.lastIndex(), 4 << 20));
        long memory = tail.memoryBytes();
        assertThat(memory).as("what has left is kept as room").isGreaterThan(tail.bytes() + (2 << 20));
        append(tail, 2 << 20);

        assertThat(tail.memoryBytes()).isBetween(memory - (1 << 20), memory + (1 << 20));
        tail.keepRecent(1 << 10, 64 << 10);
        assertThat(tail.memoryBytes())
                .as("large room where little is to be kept")
                .isEqualTo(tail.bytes());
    }

    @Test
    void emptiedLogReleasesItsMemory() {
        LogTail tail = Logs.tail(EntryId.NONE, List.of());
        append(tail, 8 << 20);
        tail.dropTo(tail.indexBefore(tail.lastIndex(), 4 << 20));

        tail.dropTo(tail.lastIndex());

        assertThat(tail.memoryBytes()).isZero();
    }

    private static void append(LogTail tail, long bytes) {
        for (long until = tail.bytes() + bytes; tail.bytes() < until; ) {
            Encoded command = new Encoded(1, "m", new byte[1_000]);
            tail.append(List.of(
                    new Entry(id(tail.lastIndex() + 1, 1), 0, new Payload.Proposed(1, tail.lastIndex(), 1, command))));
        }
    }

    /** Compares with a plain list. */
    @Test
    void agreesWithAList() {
        long seed = Long.getLong("murmuration.seed", System.nanoTime());
        System.out.println("LogTailTest seed " + seed);
        Random random = new Random(seed);
        EntryId base = id(random.nextInt(3), 1);
        LogTail tail = Logs.tail(base, List.of());
        List<Entry> list = new ArrayList<>();
        for (int round = 0; round < 6_000; round++) {
            long last = base.index() + list.size();
            int choice = random.nextInt(200);
            if (choice == 0) {
                base = id(last + random.nextInt(3), tail.last().term() + random.nextInt(2));
                tail.restart(base);
                list.clear();
            } else if (choice < 10) {
                long to = base.index() + random.nextInt(list.size() + 1);
                EntryId next = tail.id(to);
                tail.dropTo(to);
                list.subList(0, (int) (to - base.index())).clear();
                base = next;
            } else if (choice == 10) {
                tail.keepRecent(random.nextInt(1 << 20), random.nextInt(2 << 20));
            } else if (choice >= 190) {
                tail.applied(last + 2 - random.nextInt(20));
            } else if (choice < 30 && !list.isEmpty()) {
                long from = last - random.nextInt(Math.min(list.size(), choice < 20 ? 10 : list.size()));
                tail.truncate(from);
                list.subList((int) (from - base.index() - 1), list.size()).clear();
            } else {
                long term = Math.max(1, tail.last().term()) + random.nextInt(3) / 2;
                List<Entry> added = List.of(
                        any(last + 1, term, random),
                        any(last + 2, term, random),
                        any(last + 3, term + random.nextInt(2), random));
                tail.append(added);
                list.addAll(added);
            }
            compare(tail, base, list, random);
        }
    }

    private static Entry any(long index, long term, Random random) {
        int kind = random.nextInt(1_000);
        if (kind < 10) {
            return new Entry(id(index, term), random.nextLong(), new Payload.NoOp());
        }
        if (kind < 20) {
            UUID gatewayId = new UUID(random.nextLong(), random.nextLong());
            return new Entry(id(index, term), random.nextLong(), new Payload.OpenSession(gatewayId, "n" + kind));
        }
        byte[] bytes = new byte[random.nextInt(kind == 20 ? 2 << 20 : kind < 100 ? 50_000 : 300)];
        random.nextBytes(bytes);
        Encoded command = new Encoded(random.nextInt(), "type" + random.nextInt(4), bytes);
        return new Entry(
                id(index, term),
                random.nextLong(),
                new Payload.Proposed(random.nextLong(), random.nextLong(), random.nextLong(), command));
    }

    private static void compare(LogTail tail, EntryId base, List<Entry> list, Random random) {
        assertThat(tail.base()).isEqualTo(base);
        assertThat(tail.lastIndex()).isEqualTo(base.index() + list.size());
        assertThat(tail.bytes()).isEqualTo(list.stream().mapToLong(Entry::size).sum());
        if (list.isEmpty()) {
            assertThat(tail.last()).isEqualTo(base);
            return;
        }
        Entry any = list.get(random.nextInt(list.size()));
        int place = (int) (any.index() - base.index() - 1);
        assertThat(tail.entry(any.index())).isEqualTo(any);
        assertThat(tail.size(any.index())).isEqualTo(any.size());
        assertThat(tail.bytesAfter(any.index())).isEqualTo(Entry.size(list.subList(place + 1, list.size())));
        assertThat(tail.slice(any.index(), tail.lastIndex(), 1 << 18)).isEqualTo(prefix(list, place, 1 << 18));
        long most = random.nextInt(3 << 20);
        assertThat(tail.indexBefore(any.index(), most)).isEqualTo(before(base, list, place, most));
        EntryId first = list.stream()
                .map(Entry::id)
                .filter(id -> id.term() == any.term())
                .findFirst()
                .orElseThrow();
        assertThat(tail.firstOfTermAt(any.index())).isEqualTo(first);
        long bound = base.index() + random.nextInt(list.size() + 1);
        long expected = list.stream()
                .filter(entry -> entry.term() <= any.term() && entry.index() <= bound)
                .mapToLong(Entry::index)
                .max()
                .orElse(base.index());
        assertThat(tail.lastIndexUpToTerm(any.term(), bound)).isEqualTo(expected);
    }

    private static List<Entry> prefix(List<Entry> list, int from, long bytesMax) {
        int until = from;
        long sum = list.get(from).size();
        do {
            until++;
            sum += until < list.size() ? list.get(until).size() : bytesMax + 1;
        } while (sum <= bytesMax);
        return list.subList(from, until);
    }

    private static long before(EntryId base, List<Entry> list, int place, long bytesMax) {
        int at = place;
        for (long sum = 0; at >= 0 && sum + list.get(at).size() <= bytesMax; at--) {
            sum += list.get(at).size();
        }
        return base.index() + at + 1;
    }

    @Test
    void smallResultsArePackedAndLargeOnesShared() {
        PackedEntries packed = new PackedEntries(1);
        List<Entry> entries = new ArrayList<>();
        for (byte[] result : List.of(new byte[0], new byte[] {1, 2}, new byte[Entry.SHARED_BYTES_MIN])) {
            Entry bare = Logs.entry(entries.size() + 1, 1);
            entries.add(new Entry(bare.id(), 5, new Payload.Evaluated(bare.payload(), result)));
        }
        entries.forEach(packed::add);

        entries.subList(0, 2)
                .forEach(entry ->
                        assertThat(packed.get(entry.id())).isEqualTo(entry).isNotSameAs(entry));
        assertThat(packed.get(entries.get(2).id())).isSameAs(entries.get(2));
    }
}
