package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.Table;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts in folds and queries. */
final class CountsTest {
    private static final Table<Integer> ITEMS = Table.of("items", Integer.class);
    private static final Index<Integer, Integer> SIZE =
            ITEMS.index("size", (Integer size) -> size).perPartition();

    record Box() {}

    sealed interface Change {
        String box();
    }

    /** Puts items of the sizes from 0, and then counts those of the box and of its partition. */
    record Fill(String box, int items, int limit) implements Change, Command<List<RowCount>> {}

    record Empty(String box) implements Change, Command<Void> {}

    record Recount(String box, int times) implements Change, Command<Void> {}

    record Size(String box, int limit) implements Change, Command<Long> {}

    record AtLeast(String tenant, int size) implements Query<RowCount> {}

    record All() implements Query<RowCount> {}

    private final StateMachineTestKit<Entities<Box>> kit = StateMachineTestKit.of(Entities.startingFrom(
                    new Box(), Change.class, Change::box)
            .partitionedAt('/')
            .table(ITEMS)
            .index(SIZE)
            .calling(AtLeast.class)
            .onRows(Fill.class, (box, rows, fill, meta) -> {
                IntStream.range(0, fill.items()).forEach(size -> rows.put(ITEMS, "i" + size, size));
                return Applied.of(
                        box,
                        List.of(
                                rows.count(ITEMS.all().limitedTo(1), fill.limit()),
                                rows.count(SIZE.all().descending().in("t"), fill.limit()),
                                rows.query(new AtLeast("t", 2))));
            })
            .onRows(Recount.class, (box, rows, recount, meta) -> {
                IntStream.range(0, recount.times()).forEach(any -> rows.count(ITEMS.all(), 100));
                return Applied.of(box);
            })
            .onRows(
                    Size.class,
                    (box, rows, size, meta) -> Applied.of(
                            box, rows.count(ITEMS.all(), size.limit()).value()))
            .on(Empty.class, (box, empty, meta) -> Applied.of(box).delete())
            .counting(AtLeast.class, query -> SIZE.atLeast(query.size()).in(query.tenant()), (count, query) -> count)
            .counting(All.class, query -> ITEMS.all(), (count, query) -> count)
            .rejectingOnException()
            .build());

    private static RowCount exactly(long rows) {
        return new RowCount(rows, true);
    }

    @Test
    void aFoldCountsItsOwnChangesAndStopsAtItsLimit() {
        kit.given(new Fill("t/a", 3, 1))
                .when(new Fill("t/b", 4, 4))
                .thenReply(List.of(exactly(4), new RowCount(4, false), exactly(3)));
    }

    @Test
    void aFoldCannotTakeACountThatHasStoppedForTheNumberOfRows() {
        var filled = kit.given(new Fill("t/a", 5, 1));

        filled.when(new Size("t/a", 5)).thenReply(5L);
        filled.when(new Size("t/a", 4)).thenFoldThrew(IllegalStateException.class);
    }

    @Test
    void aCountThatHasStoppedGivesOnlyItsLowerBound() {
        RowCount stopped = new RowCount(1_000, false);

        assertThat(stopped.atLeast()).isEqualTo(1_000);
        assertThatThrownBy(stopped::value).hasMessageContainingAll("1,000 rows", "atLeast()");
    }

    @Test
    void theRowsOfADeletedEntityDoNotCountWhileTheyAwaitTheirRemoval() {
        var emptied = kit.given(new Fill("t/a", 40, 1), new Fill("t/b", 5, 1), new Empty("t/a"));

        assertThat(emptied.timers()).isNotEmpty();
        emptied.whenAsked(new All()).thenAnswer(exactly(5));
        emptied.whenAsked(new AtLeast("t", 0)).thenAnswer(exactly(5));
        emptied.whenAsked(new AtLeast("u", 0)).thenAnswer(exactly(0));
        emptied.when(new Fill("t/a", 1, 100)).thenReply(List.of(exactly(1), exactly(6), exactly(3)));
    }

    @Test
    void tenCountedRowsCostOneRead() {
        var filled = kit.given(new Fill("t/a", 40, 1));

        filled.when(new Recount("t/a", 2_500)).thenSucceeded();
        filled.when(new Recount("t/a", 2_501)).thenFoldThrew(RuntimeException.class);
    }
}
