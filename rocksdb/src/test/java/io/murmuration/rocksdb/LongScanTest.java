package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica over RocksDB continues while a scan stays open. */
final class LongScanTest {
    record Put(String key, String value) implements Command<Void> {}

    private CountedReplica replica;
    private long sequence;

    @Test
    void changesSpillDuringAScanWhichSeesNoneOfThem(@TempDir Path directory) {
        var machine = Entities.startingFrom("", Put.class, Put::key)
                .on(Put.class, (value, put, meta) -> Applied.of(put.value))
                .build();
        try (RocksDbEngine engine = new RocksDbEngine(32 << 20);
                CountedReplica opened = new CountedReplica(
                        machine, FeatureLevel.LATEST, new TableDirectory(directory, () -> engine, null))) {
            replica = opened;
            replica.restart();
            replica.lead();
            commit(new Payload.NoOp());
            put(0, "a");
            List<Row> expected = rest(table().cursor());
            RowCursor scan = table().unwatchedCursor(new byte[0]);
            scan.next();

            put(50, "b");
            table().backing().write(table());
            long spilled = table().backing().spilledBytes();
            put(150, "c");

            assertThat(table().backing().spilledBytes()).isGreaterThan(spilled);
            assertThat(rest(scan))
                    .map(Row::value)
                    .containsExactlyElementsOf(
                            expected.stream().skip(1).map(Row::value).toList());
        }
    }

    private void put(int firstKey, String letter) {
        for (int key = firstKey; key < firstKey + 100; key++) {
            sequence++;
            commit(new Payload.Proposed(
                    1, sequence, sequence, replica.codec.encode(new Put("k" + key, letter.repeat(1_000)))));
        }
    }

    private void commit(Payload payload) {
        for (Payload next = payload; next != null; next = replica.appended.poll()) {
            replica.apply(replica.evaluate(next));
        }
    }

    private RowTable table() {
        return replica.machine.appliedState().table();
    }

    private static List<Row> rest(RowCursor rows) {
        try (rows) {
            return Stream.generate(rows::next).takeWhile(row -> row != null).toList();
        }
    }
}
