package io.murmuration.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.spi.EntityRefused;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Kinds, rows, indices and answers as plain Java. Each command carries its own fold. */
final class RowsTest {
    private static final Table<Integer> NUMBERS = Table.of("numbers", Integer.class);
    private static final Index<Integer, Integer> VALUE = NUMBERS.index("value", number -> number == 0 ? null : number);
    private static final Index<Integer, Integer> LATE =
            NUMBERS.index("late", number -> -number).addedIn(1);

    record Run(String key, Function<Rows, Applied<Long, Void>> body) implements Command<Void> {}

    record Note(String key, Applied<String, Void> result) implements Command<Void> {}

    private StateMachine<Entities<Long>> machine = builder()
            .index(VALUE)
            .index(LATE.removedIn(2))
            .version(2)
            .kind("notes", notes())
            .build();
    private Entities<Long> state = machine.initial();
    private int version;
    private long index;

    private static EntityBuilder<Long> builder() {
        return Entities.startingFrom(0L, Run.class, Run::key)
                .table(NUMBERS)
                .onRows(Run.class, (entity, rows, run, meta) -> run.body().apply(rows));
    }

    private static EntityBuilder<String> notes() {
        return Entities.startingFrom("", Note.class, Note::key)
                .on(Note.class, (text, note, meta) -> note.result())
                .onAnswer(Run.class, (text, rows, run, answer, meta) -> Applied.of(text + answer.outcome()));
    }

    private List<Action> apply(Command<?> command) {
        var result = machine.apply(
                state, command, new Meta(++index, 1, Instant.EPOCH, Duration.ZERO, new UUID(0, 0), version));
        state = result.state();
        return result.actions();
    }

    private static Run running(String key, Consumer<Rows> body) {
        return new Run(key, rows -> {
            body.accept(rows);
            return Applied.of(0L);
        });
    }

    private void fill(String key, int count) {
        apply(running(key, rows -> IntStream.rangeClosed(1, count).forEach(n -> rows.put(NUMBERS, "r" + n, n))));
    }

    private List<Action> delete(String key) {
        return apply(new Run(key, rows -> Applied.of(0L).delete()));
    }

    private int finish(Maintenance task) {
        int steps = 1;
        while (!apply(task).isEmpty()) {
            steps++;
        }
        return steps;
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

    private int cells() {
        List<Cells.Cell> all = new ArrayList<>();
        ((Cells) ((EntityState<?>) state).table()).scan(new byte[0], CellKeys.end(), false, all::add);
        return all.size();
    }

    @Test
    void everyRangeMatchesAModelInBothDirections() {
        Random random = new Random(1);
        List<RowPage.Entry<Integer>> model = new ArrayList<>();
        for (int step = 0; step < 1_500; step++) {
            String entity = List.of("a", "a\0", "ab").get(random.nextInt(3));
            String key = String.valueOf(random.nextInt(40));
            int value = random.nextInt(-12, 12);
            int choice = random.nextInt(60);
            model.removeIf(row ->
                    row.entity().equals(entity) && (choice == 0 || row.key().equals(key)));
            if (choice == 0) {
                delete(entity);
            } else if (choice < 10) {
                apply(running(entity, rows -> rows.delete(NUMBERS, key)));
            } else {
                apply(running(entity, rows -> rows.put(NUMBERS, key, value)));
                model.add(new RowPage.Entry<>(entity, key, value));
            }
            if (step % 400 == 0) {
                apply(Maintenance.SWEEP);
            }
            model.sort(Comparator.<RowPage.Entry<Integer>, String>comparing(RowPage.Entry::entity)
                    .thenComparing(RowPage.Entry::key));
            assertThat(all(state.rowsOf(entity)::page, NUMBERS.between("1", key).limitedTo(3)))
                    .isEqualTo(model.stream()
                            .filter(row -> row.entity().equals(entity)
                                    && row.key().compareTo("1") >= 0
                                    && row.key().compareTo(key) < 0)
                            .toList());
            model.sort(Comparator.comparing(RowPage.Entry::value));
            int form = random.nextInt(4);
            RowRange<Integer> range = List.of(
                            VALUE.is(value), VALUE.atLeast(value), VALUE.below(value), VALUE.between(-3, value))
                    .get(form)
                    .limitedTo(random.nextInt(1, 9));
            IntPredicate wanted = List.<IntPredicate>of(
                            n -> n == value, n -> n >= value, n -> n < value, n -> n >= -3 && n < value)
                    .get(form);
            if (random.nextBoolean()) {
                range = range.descending();
                Collections.reverse(model);
            }
            var expected = model.stream()
                    .filter(row -> row.value() != 0 && wanted.test(row.value()))
                    .toList();
            assertThat(all(state::rows, range)).as("seed 1, step %d", step).isEqualTo(expected);
            assertThat(all(state.rowsOf(entity)::page, range))
                    .isEqualTo(expected.stream()
                            .filter(row -> row.entity().equals(entity))
                            .toList());
        }
    }

    @Test
    void aQueryRefusesThePositionOfAnotherList() {
        Table<Integer> others = Table.of("others", Integer.class);
        Index<Integer, Integer> negated = NUMBERS.index("negated", number -> -number);
        deploy(builder().table(others).index(VALUE).index(negated));
        List<Function<Optional<String>, RowPage<Integer>>> lists = new ArrayList<>();
        for (String entity : List.of("a", "b")) {
            fill(entity, 3);
            apply(running(entity, rows -> List.of("x", "y").forEach(key -> rows.put(others, key, 1))));
        }
        for (RowRange<Integer> all : List.of(NUMBERS.all(), others.all(), VALUE.all(), negated.all())) {
            for (RowRange<Integer> range :
                    List.of(all.limitedTo(1), all.limitedTo(1).descending())) {
                lists.add(next -> state.rows(range.continuingAt(next)));
                lists.add(next -> state.rowsOf("a").page(range.continuingAt(next)));
                lists.add(next -> state.rowsOf("b").page(range.continuingAt(next)));
            }
        }
        for (var own : lists) {
            Optional<String> next = own.apply(Optional.empty()).next();
            assertThat(own.apply(next).entries()).hasSize(1);
            assertThat(lists)
                    .filteredOn(other -> !other.equals(own))
                    .allSatisfy(other ->
                            assertThatThrownBy(() -> other.apply(next)).hasMessageContaining("does not belong"));
        }
    }

    @Test
    void aPositionOutlastsMovedBoundsUnlessItIsPastTheirEnd() {
        fill("a", 5);
        Optional<String> up = state.rows(VALUE.all().limitedTo(2)).next();
        Optional<String> down =
                state.rows(VALUE.all().limitedTo(2).descending()).next();

        assertThat(state.rows(VALUE.between(2, 5).continuingAt(up)).values()).containsExactly(3, 4);
        assertThat(state.rows(VALUE.is(5).continuingAt(up)).values()).containsExactly(5);
        assertThat(state.rows(VALUE.is(3).descending().continuingAt(down)).values())
                .containsExactly(3);
        for (RowRange<Integer> range : List.of(
                VALUE.below(3).continuingAt(up), VALUE.is(4).descending().continuingAt(down))) {
            assertThatThrownBy(() -> state.rows(range)).hasMessageContaining("does not belong");
        }
    }

    private RowPage<Integer> pageInFold(RowRange<Integer> range) {
        List<RowPage<Integer>> read = new ArrayList<>();
        apply(running("a", rows -> read.add(rows.page(range))));
        return read.get(0);
    }

    @Test
    void aFoldNeitherTagsNorChecksPositionsSoThatItsLogReplaysUnchanged() {
        fill("a", 3);
        assertThat(pageInFold(NUMBERS.all().limitedTo(1)).next()).contains("723200");
        assertThat(pageInFold(NUMBERS.all().limitedTo(1).descending()).next()).contains("8dcdff");

        RowRange<Integer> reversed = NUMBERS.all().continuingAt(Optional.of("8dcdff"));
        assertThat(pageInFold(reversed)).isEqualTo(new RowPage<>(List.of(), Optional.empty()));
        assertThatThrownBy(() -> state.rowsOf("a").page(reversed)).hasMessageContaining("does not belong");
    }

    /** A fold reads positions as a node of release 0.4.0 does. */
    @Test
    void foldsAndQueriesContinueAtEachOthersPositions() {
        List<String> keys = List.of("\0", "\0\0", "\1", "\2", "a", "a\0", "a\1", "a\udbff\udfff", "b", "\u0080");
        apply(running("a", rows -> keys.forEach(key -> rows.put(NUMBERS, key, 1))));
        for (RowRange<Integer> range : List.of(
                NUMBERS.all(),
                NUMBERS.all().descending(),
                VALUE.is(1),
                VALUE.is(1).descending())) {
            List<RowPage.Entry<Integer>> all = pageInFold(range).entries();
            for (int read = 1; read < keys.size(); read++) {
                Optional<String> plain = pageInFold(range.limitedTo(read)).next();
                Optional<String> tagged =
                        state.rowsOf("a").page(range.limitedTo(read)).next();

                assertThat(all.subList(read, keys.size()))
                        .isEqualTo(pageInFold(range.continuingAt(tagged)).entries())
                        .isEqualTo(state.rowsOf("a")
                                .page(range.continuingAt(tagged))
                                .entries())
                        .isEqualTo(state.rowsOf("a")
                                .page(range.continuingAt(plain))
                                .entries());
            }
        }
    }

    @Test
    void aFoldSeesItsOwnChangesAndARejectionUndoesThem() {
        apply(new Run("a", rows -> {
            rows.put(NUMBERS, "r", 1);
            assertThat(rows.find(NUMBERS, "r")).contains(1);
            rows.put(NUMBERS, "r", 2);
            assertThat(rows.page(VALUE.all()).values()).containsExactly(2);
            return Applied.rejected(0L, "no");
        }));
        assertThat(cells()).isZero();
    }

    @Test
    void aDeletedEntityLosesItsRowsAtOnceAndTheirSpaceInSteps() {
        fill("a", 1_000);
        assertThat(delete("a")).containsExactly(Maintenance.SWEEP.timer());
        fill("a", 2);
        assertThat(all(state::rows, VALUE.all())).hasSize(2);
        assertThat(finish(Maintenance.SWEEP)).isEqualTo(4);
        assertThat(all(state::rows, VALUE.all())).hasSize(2);
        assertThat(delete("a")).isEmpty();
        assertThat(cells()).as("the catalog").isOne();
    }

    @Test
    void anAddedIndexIsRefusedUntilItIsBuiltAndARemovedOneFreesItsSpace() {
        fill("a", 600);
        int before = cells();
        assertThatThrownBy(() -> state.rows(LATE.all())).hasMessageContaining("activates machine version 1");
        version = 1;
        apply(Maintenance.INDEX);
        apply(Maintenance.INDEX);
        assertThatThrownBy(() -> state.rows(LATE.all()))
                .hasMessageContaining("numbers.late@1 is being built (256 of about 600 rows)");
        assertThat(state.rowsOf("a").isComplete(LATE)).isFalse();
        apply(running("a", rows -> {
            rows.put(NUMBERS, "r1", 701);
            rows.put(NUMBERS, "r99", 702);
        }));
        finish(Maintenance.INDEX);
        assertThat(all(state::rows, LATE.all()))
                .map(RowPage.Entry::value)
                .hasSize(600)
                .startsWith(702, 701, 600);
        version = 2;
        finish(Maintenance.INDEX);
        assertThat(cells()).isEqualTo(before);
        assertThatThrownBy(() -> state.rows(LATE.all())).hasMessageContaining("has been removed");
    }

    private void deploy(EntityBuilder<Long> release) {
        machine = release.build();
        state = ((EntityState<Long>) machine.initial()).with(((EntityState<Long>) state).table());
    }

    @Test
    void anIndexThatChangesWithoutAVersionIsRefused() {
        fill("a", 3);
        Index<Integer, Integer> added = NUMBERS.index("added", number -> number);
        deploy(builder().index(VALUE).index(added));
        fill("b", 1);
        assertThatThrownBy(() -> state.rows(added.all())).hasMessageContaining("declare it with addedIn");
        deploy(builder().index(NUMBERS.index("value", number -> -number)));
        assertThatThrownBy(() -> state.rows(VALUE.all()))
                .hasMessageContaining("does not match its rows: numbers.value");
        deploy(builder());
        assertThatThrownBy(() -> fill("c", 1)).hasMessageContaining("does not declare it");
    }

    @Test
    void aFoldPastALimitIsRefusedEvenIfItCatchesTheException() {
        fill("a", 1_000);
        Map.<String, Consumer<Rows>>of(
                        "writes more than 1,000 rows",
                        rows -> IntStream.rangeClosed(0, 1_000).forEach(n -> rows.put(NUMBERS, "r" + n, n)),
                        "reads more than 10,000 rows",
                        rows -> IntStream.rangeClosed(0, 10)
                                .forEach(n -> rows.page(NUMBERS.all().limitedTo(1_000))),
                        "must have 1 to 256 characters",
                        rows -> rows.put(NUMBERS, "", 1),
                        "is null or empty",
                        rows -> rows.page(VALUE.is(null)),
                        "add .table(...)",
                        rows -> rows.find(Table.of("other", Long.class), "r"))
                .forEach((cause, body) -> assertThatThrownBy(() -> apply(running(
                                "a",
                                rows -> assertThatThrownBy(() -> body.accept(rows))
                                        .hasMessageContaining(cause))))
                        .isInstanceOf(EntityRefused.class)
                        .hasMessageContaining(cause));
        assertThatThrownBy(() -> VALUE.all().continuingAt(Optional.of("x"))).isInstanceOf(EntityRefused.class);
        assertThatThrownBy(() -> state.rowsOf("a").delete(NUMBERS, "r1"))
                .hasMessageContaining("A query cannot change rows");
    }

    @Test
    void kindsShareNeitherKeysNorTimers() {
        assertThat(apply(new Run("a", rows -> Applied.of(7L).cancel("t")))).containsExactly(new Action.Cancel("a/t"));
        assertThat(apply(new Note("a", Applied.of("text").cancel("t"))))
                .containsExactly(new Action.Cancel("/notes/a/t"));
        assertThat(state.page(KeyRange.all()).entries()).containsExactly(new Page.Entry<>("a", 7L));
        assertThat(state.kind("notes", String.class).page(KeyRange.all()).entries())
                .containsExactly(new Page.Entry<>("a", "text"));
        assertThatThrownBy(() ->
                        apply(new Note("a", Applied.of("").schedule("t", Duration.ZERO, running("a", rows -> {})))))
                .hasMessageContaining("another entity");
    }

    private Command<?> sentBy(Command<?> command) {
        return (Command<?>) ((Action.Emit) apply(command).get(0)).effect();
    }

    @Test
    void aRequestWithBadInputIsRejectedAndASecondAnswerIsIgnored() {
        Command<?> answer = sentBy(sentBy(new Note(
                "n", Applied.of("").request("k", running("a", rows -> rows.put(NUMBERS, "", 1))))));
        apply(answer);
        apply(answer);
        assertThat(state.kind("notes", String.class).find("n")).contains("REJECTED");
        assertThat(cells()).isOne();
    }

    @Test
    void mistakesInTheDeclarationsAreNamed() {
        Map.<String, Supplier<EntityBuilder<?>>>of(
                        "add .version(1)",
                        () -> builder().index(LATE),
                        "is declared twice",
                        () -> builder().kind("notes", notes().table(NUMBERS)),
                        "needs its table",
                        () -> builder().kind("notes", notes().index(VALUE)),
                        "has options or kinds of its own",
                        () -> builder().kind("notes", notes().version(1)),
                        "has a fold already",
                        () -> builder().kind("same", builder()),
                        "No kind has a fold for Run",
                        RowsTest::notes,
                        "is invalid",
                        () -> builder().kind("a/b", notes()))
                .forEach((problem, mistake) -> assertThatThrownBy(
                                () -> mistake.get().build())
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(problem));
    }
}
