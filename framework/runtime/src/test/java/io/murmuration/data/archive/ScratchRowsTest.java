package io.murmuration.data.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScratchRowsTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void readsLikeASortedMapThroughWritesAndMerges(long seed, @TempDir Path directory) throws IOException {
        Random random = new Random(seed);
        TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        try (ScratchRows rows = new ScratchRows(directory, 1)) {
            RowTable table = RowTable.empty(new StandIn()).over(rows, 0, 0);
            for (long index = 1; index <= 4_000; index++) {
                byte[] key = key(random);
                byte[] value = new byte
                        [random.nextInt(3) == 0 ? 0 : random.nextInt(30) == 0 ? 5_000 : 1 + random.nextInt(200)];
                random.nextBytes(value);
                table = table.applyEdit(
                        new RowTable.Edit(key, model.getOrDefault(key, Row.DELETED).length, value), index);
                model.compute(key, (same, old) -> value.length == 0 ? null : value);
                if (random.nextInt(40) == 0) {
                    rows.write(table);
                    table = table.trimmed();
                    compare(rows, model, random);
                    assertThat(table.heapBytes()).isZero();
                }
            }
        }
        assertThat(directory).isEmptyDirectory();
    }

    private static void compare(ScratchRows rows, NavigableMap<byte[], byte[]> model, Random random) {
        byte[] from = key(random);
        byte[] until = key(random);
        assertThat(rows.get(from)).isEqualTo(model.getOrDefault(from, Row.DELETED));
        assertThat(all(rows.cursor(new byte[0]))).isEqualTo(all(model));
        if (Arrays.compareUnsigned(from, until) <= 0) {
            var range = model.subMap(from, true, until, false);
            assertThat(all(rows.range(from, until, false))).isEqualTo(all(range));
            assertThat(all(rows.range(from, until, true))).isEqualTo(all(range.descendingMap()));
        }
    }

    private static byte[] key(Random random) {
        return ("k" + random.nextInt(600)).getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> all(RowCursor cursor) {
        List<String> all = new ArrayList<>();
        for (Row row = cursor.next(); row != null; row = cursor.next()) {
            all.add(text(row.key(), row.value()));
        }
        return all;
    }

    private static List<String> all(Map<byte[], byte[]> rows) {
        return rows.entrySet().stream()
                .map(row -> text(row.getKey(), row.getValue()))
                .toList();
    }

    private static String text(byte[] key, byte[] value) {
        return new String(key, StandardCharsets.UTF_8) + "=" + Arrays.hashCode(value);
    }
}
