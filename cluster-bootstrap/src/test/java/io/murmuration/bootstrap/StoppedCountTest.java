package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.Table;
import java.nio.file.Path;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A count that has stopped early, in the log and in the replies of a real node. */
final class StoppedCountTest {
    private static final Table<Integer> ITEMS = Table.of("items", Integer.class);

    record Box(long size, RowCount counted) {}

    record Put(String box, int item) implements Command<RowCount> {}

    record Get(String box) implements Query<Box> {}

    private static Group<Entities<Box>> boxes(ToLongFunction<RowCount> size) {
        return Group.of(
                "boxes",
                Entities.startingFrom(new Box(0, new RowCount(0, true)), Put.class, Put::box)
                        .table(ITEMS)
                        .onRows(Put.class, (box, rows, put, meta) -> {
                            rows.put(ITEMS, "i" + put.item(), put.item());
                            RowCount count = rows.count(ITEMS.all(), 2);
                            return Applied.of(new Box(size.applyAsLong(count), count), count);
                        })
                        .answering(Get.class, Get::box, (box, get) -> box)
                        .build());
    }

    @Test
    void aLogInWhichAFoldHasUsedTheLowerBoundReplaysToTheSameState(@TempDir Path directory) {
        RowCount stopped = new RowCount(2, false);
        try (LocalNodes nodes = new LocalNodes(directory)) {
            MurmurationNode node = nodes.start("n1", "n1");
            // Until 0.6.0, value() returned what atLeast() does.
            Replica<?> earlier = node.start(boxes(RowCount::atLeast));
            result(earlier.ask(new Put("a", 1), LONG));
            result(earlier.ask(new Put("a", 2), LONG));
            assertThat(result(earlier.ask(new Put("a", 3), LONG))).isEqualTo(stopped);
            result(Murmuration.get(node.system()).stop("boxes"));

            Replica<?> replayed = node.start(boxes(RowCount::value));

            assertThat(result(replayed.query(new Get("a"), LONG))).isEqualTo(new Box(2, stopped));
            assertThat(result(replayed.status()).snapshot()).isZero();
            assertThat(replayed.ask(new Put("a", 4), LONG))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withMessageContaining("IllegalStateException");
        }
    }
}
