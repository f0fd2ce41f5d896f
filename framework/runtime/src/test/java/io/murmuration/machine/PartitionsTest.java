package io.murmuration.machine;

import static io.murmuration.machine.ScriptedEntities.NUMBERS;
import static io.murmuration.machine.ScriptedEntities.VALUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.internal.IndexNotReady;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.machine.internal.Refusals;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The ranges and events of partitions as plain Java. Each command carries its own fold. */
final class PartitionsTest {
    private static final Table<Integer> NUMBERS = Table.of("numbers", Integer.class);
    private static final Index<Integer, Integer> GLOBAL = NUMBERS.index("value", number -> number);
    private static final Index<Integer, Integer> VALUE = GLOBAL.perPartition();

    /** Some begin with others, and sort before or after the separator. */
    private static final List<String> TENANTS =
            List.of("", "acme", "acme\0", "acme\1", "acme-2", "acme0", "acme2", "\uff21", "\ud83d\udc5b");

    record Run(String key, Function<Rows, Applied<Long, Void>> body) implements Command<Void> {}

    record Browse(KeyRange range) implements Query<Page<Long>> {}

    record Select(RowRange<Integer> range) implements Query<RowPage<Integer>> {}

    record Seen() {}

    private final StateMachine<Entities<Long>> machine =
            builder().partitionedAt('/').build();
    private Entities<Long> state = machine.initial();
    private long index;

    private static EntityBuilder<Long> builder() {
        return Entities.startingFrom(0L, Run.class, Run::key)
                .table(NUMBERS)
                .index(VALUE)
                .index(GLOBAL)
                .calling(Select.class, Run.class)
                .publishing(Seen.class, Duration.ofDays(1), 1 << 20)
                .onRows(Run.class, (entity, rows, run, meta) -> run.body().apply(rows))
                .paging(Browse.class, Browse::range, (page, query) -> page)
                .pagingRows(Select.class, Select::range, (page, query) -> page);
    }

    private void apply(String key, Function<Rows, Applied<Long, Void>> body) {
        state = machine.apply(state, new Run(key, body), nextMeta()).state();
    }

    private Meta nextMeta() {
        return new Meta(++index, 1, Instant.EPOCH, Duration.ZERO, new UUID(0, 0), 0);
    }

    private void run(String key, Consumer<Rows> body) {
        apply(key, rows -> {
            body.accept(rows);
            return Applied.of(0L);
        });
    }

    private static List<String> keysOf(String tenant) {
        return Stream.of(tenant, tenant + "/", tenant + "/a/b", tenant + "/\udbff\udfff")
                .filter(Keys::isValid)
                .toList();
    }

    private void fill() {
        TENANTS.forEach(tenant -> keysOf(tenant)
                .forEach(key -> run(key, rows -> IntStream.range(0, 3).forEach(n -> rows.put(NUMBERS, "r" + n, n)))));
    }

    private static List<RowPage.Entry<Integer>> rowsOf(List<String> keys, Integer... values) {
        return Stream.of(values)
                .flatMap(n -> keys.stream().map(key -> new RowPage.Entry<>(key, "r" + n, n)))
                .toList();
    }

    private static List<RowPage.Entry<Integer>> all(
            Function<RowRange<Integer>, RowPage<Integer>> source, RowRange<Integer> range) {
        List<RowPage.Entry<Integer>> all = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            RowPage<Integer> page = source.apply(range.continuingAt(next));
            all.addAll(page.entries());
            next = page.next();
        } while (next.isPresent());
        return all;
    }

    private static void assertLists(
            Function<RowRange<Integer>, RowPage<Integer>> source,
            RowRange<Integer> range,
            List<RowPage.Entry<Integer>> expected) {
        for (int limit : List.of(1, 2, 100)) {
            assertThat(all(source, range.limitedTo(limit))).isEqualTo(expected);
            var descending = all(source, range.limitedTo(limit).descending());
            Collections.reverse(descending);
            assertThat(descending).isEqualTo(expected);
        }
    }

    private static void assertRanges(Function<RowRange<Integer>, RowPage<Integer>> source, String tenant) {
        List<String> keys = keysOf(tenant);
        assertLists(source, VALUE.all().in(tenant), rowsOf(keys, 0, 1, 2));
        assertLists(source, VALUE.is(1).in(tenant), rowsOf(keys, 1));
        assertLists(source, VALUE.atLeast(1).in(tenant), rowsOf(keys, 1, 2));
        assertLists(source, VALUE.below(2).in(tenant), rowsOf(keys, 0, 1));
        assertLists(
                source,
                NUMBERS.all().in(tenant),
                keys.stream()
                        .flatMap(key -> rowsOf(List.of(key), 0, 1, 2).stream())
                        .toList());
    }

    @Test
    void aRangeListsExactlyItsPartition() {
        fill();
        for (String tenant : TENANTS) {
            String key = tenant + "/";
            assertRanges(state::rows, tenant);
            assertRanges(state.rowsOf(key)::page, tenant);
            run(key, rows -> assertRanges(rows::page, tenant));
            assertLists(state.rowsOf(key)::page, VALUE.between(1, 3), rowsOf(List.of(key), 1, 2));
        }
        assertLists(state::rows, VALUE.all().in("acm"), List.of());
        assertLists(
                state::rows,
                VALUE.all(),
                TENANTS.stream()
                        .flatMap(tenant -> rowsOf(keysOf(tenant), 0, 1, 2).stream())
                        .toList());
        assertThat(state.rowsOf("acme").isComplete(VALUE)).isTrue();
    }

    @Test
    void noPositionLeadsOutOfAPartition() {
        fill();
        for (RowRange<Integer> range : List.of(
                VALUE.all(),
                VALUE.all().descending(),
                NUMBERS.all(),
                NUMBERS.all().descending())) {
            for (String other : List.of("", "acme-2", "acme2")) {
                RowRange<Integer> moved = range.in("acme")
                        .continuingAt(state.rows(range.in(other).limitedTo(1)).next());
                assertThatThrownBy(() -> state.rows(moved)).hasMessageContaining("does not belong to this list");
                run("acme", rows -> assertThat(rows.page(moved).entries()).isSubsetOf(rowsOf(keysOf("acme"), 0, 1, 2)));
            }
        }
    }

    @Test
    void aKeyRangeIsConfinedOnlyIfAllItsKeysAre() {
        fill();
        List<String> keys =
                TENANTS.stream().flatMap(tenant -> keysOf(tenant).stream()).toList();
        for (String from : keys) {
            for (String until : keys) {
                Browse browse = new Browse(KeyRange.between(from, until));
                String partition = Partitions.ofRequest(machine, browse);
                assertThat(state.page(browse.range()).entries())
                        .allMatch(
                                entry -> partition == null || keysOf(partition).contains(entry.key()));
            }
            for (String tenant : TENANTS) {
                KeyRange rest = KeyRange.withPrefix(tenant + "/").continuingAt(Optional.of(from));
                assertThat(Partitions.ofRequest(machine, new Browse(rest))).isEqualTo(tenant);
            }
        }
        assertThat(List.of(
                        new Browse(KeyRange.withPrefix("acme")), new Browse(KeyRange.all()), new Select(VALUE.all())))
                .allMatch(query -> Partitions.ofRequest(machine, query) == null);
    }

    @Test
    void anEntityCannotReadAnotherPartition() {
        assertThatThrownBy(() -> run("acme/a", rows -> rows.page(VALUE.all().in("acme2"))))
                .hasMessageContaining("cannot read the partition acme2");
        assertThatThrownBy(() -> state.rowsOf("acme").page(NUMBERS.all().in("")))
                .hasMessageContaining("cannot read the partition");
    }

    @Test
    void anEventNeedsAKeyInThePartitionOfItsPublisher() {
        apply(
                "acme/a",
                rows -> Applied.of(0L)
                        .publish(new Seen())
                        .publish("acme", new Seen())
                        .publish("acme/b", new Seen()));
        assertThatThrownBy(() -> apply("acme/a", rows -> Applied.of(0L).publish("acme2/a", new Seen())))
                .hasMessageContaining("begin it with acme/");
    }

    @Test
    void deletedRowsDoNotHideAValueFromAFold() {
        for (String batch : List.of("a", "b", "c", "d", "e")) {
            run("acme/a", rows -> IntStream.range(0, 900).forEach(n -> rows.put(NUMBERS, batch + n, 7)));
        }
        run("acme/b", rows -> rows.put(NUMBERS, "r", 7));
        apply("acme/a", rows -> Applied.of(0L).delete());
        RowRange<Integer> taken = VALUE.is(7).in("acme");
        assertThat(state.rows(taken).values())
                .as("a page query, which may end early")
                .isEmpty();
        run("acme/c", rows -> assertThat(rows.page(taken).values()).containsExactly(7));
        run("acme/c", rows -> assertThat(rows.query(new Select(taken)).values()).containsExactly(7));
    }

    @Test
    void mistakesAreRefusedWithARemedy() {
        assertThatThrownBy(() -> builder().build()).hasMessageContaining("Add .partitionedAt");
        assertThatThrownBy(() -> builder().partitionedAt('/').partitionedAt(':'))
                .hasMessageContaining("remove one");
        for (char separator : "\0 a7\ud83d".toCharArray()) {
            assertThatThrownBy(() -> builder().partitionedAt(separator)).hasMessageContaining("ASCII punctuation");
        }
        assertThatThrownBy(() -> state.rows(VALUE.is(1))).hasMessageContaining("Add .in(partition)");
        assertThatThrownBy(() -> state.rows(GLOBAL.is(1).in("acme"))).hasMessageContaining("Add .perPartition()");
        for (String partition : new String[] {null, "acme/a", "\ud83d", "x".repeat(257)}) {
            assertThatThrownBy(() -> state.rows(VALUE.all().in(partition)))
                    .matches(thrown -> RefusalCause.of(thrown.toString()).isOfRange());
        }
    }

    @Test
    void tooManyDeletedRowsRefuseAReadOnlyUntilTheyAreSwept() {
        for (int batch = 0; batch < 11; batch++) {
            String prefix = batch + "-";
            run("acme/a", rows -> IntStream.range(0, 920).forEach(n -> rows.put(NUMBERS, prefix + n, 7)));
        }
        RowRange<Integer> taken = VALUE.is(7).in("acme");
        Run delete = new Run("acme/a", rows -> Applied.of(0L).delete());
        assertThatThrownBy(() -> run("acme/c", rows -> {
                    rows.call(delete);
                    rows.page(taken);
                }))
                .as("a retry would delete them again")
                .matches(Refusals::isOfInput)
                .hasMessageContaining("that it has deleted");

        apply(delete.key(), delete.body());
        for (Consumer<Rows> read :
                List.<Consumer<Rows>>of(rows -> rows.page(taken), rows -> rows.query(new Select(taken)))) {
            assertThatThrownBy(() -> run("acme/c", read)).hasCauseInstanceOf(IndexNotReady.class);
            assertThatThrownBy(() -> read.accept(state.rowsOf("acme/c")))
                    .matches(thrown -> RefusalCause.of(thrown.toString()) == RefusalCause.ROWS_NOT_SWEPT);
        }

        state = machine.apply(state, Maintenance.SWEEP, nextMeta()).state();
        run("acme/c", rows -> {
            assertThat(rows.page(taken).values()).isEmpty();
            IntStream.range(0, 9_000)
                    .forEach(n -> assertThat(rows.find(NUMBERS, "r")).isEmpty());
        });
    }

    @Test
    void anIndexThatIsPerPartitionInOnlyOnePlaceIsNotSaidToBeMissing() {
        Index<Long, Long> size = Index.of("size", Long.class, value -> value);
        var declared =
                builder().partitionedAt('/').index(size.perPartition()).build().initial();
        var read = builder().partitionedAt('/').index(size).build().initial();
        assertThatThrownBy(() -> declared.rows(size.all().in("acme"))).hasMessageContaining("one constant");
        assertThatThrownBy(() -> read.rows(size.perPartition().all().in("acme")))
                .hasMessageContaining("one constant");
        assertThatThrownBy(
                        () -> declared.rowsOf("acme").page(size.perPartition().all()))
                .hasMessageContaining("The index size spans");
    }

    @Test
    void aMachineWithoutCallsMayHandItsRowsToAnotherThread() {
        record Put() implements Command<Void> {}
        var released = Entities.startingFrom(0L, Put.class, put -> "a")
                .table(NUMBERS)
                .onRows(Put.class, (count, rows, put, meta) -> {
                    CompletableFuture.runAsync(() -> rows.put(NUMBERS, "r", 1), task -> new Thread(task).start())
                            .join();
                    return Applied.of(1L);
                })
                .build();

        var result = released.apply(released.initial(), new Put(), new Meta(1, 1, Instant.EPOCH, Duration.ZERO));

        assertThat(result.state().rowsOf("a").find(NUMBERS, "r")).contains(1);
    }

    @Test
    void rowsWorkOnlyOnTheThreadOfTheirFoldAndUntilItReturns() {
        for (Consumer<Rows> use : List.<Consumer<Rows>>of(
                rows -> rows.put(NUMBERS, "r", 1), rows -> rows.call(new Run("acme/b", theirs -> Applied.of(1L))))) {
            Consumer<Rows> elsewhere =
                    rows -> CompletableFuture.runAsync(() -> use.accept(rows), task -> new Thread(task).start())
                            .exceptionally(ignored -> null)
                            .join();
            assertThatThrownBy(() -> run("acme/a", elsewhere)).hasMessageContaining("another thread");

            List<Rows> leaked = new ArrayList<>();
            run("acme/a", leaked::add);
            assertThatThrownBy(() -> use.accept(leaked.get(0))).hasMessageContaining("has returned");
        }
    }
}
