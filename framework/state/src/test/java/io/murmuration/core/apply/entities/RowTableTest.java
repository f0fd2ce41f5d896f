package io.murmuration.core.apply.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.TestCodec;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.Cells;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RowTableTest {
    @Test
    void aFullTableKeepsAChangeUntilItsWriteHasEnded() {
        byte[] key = {'a'};
        byte[] stored = {1};
        byte[] changed = {2};
        Map<String, Object> answers = new HashMap<>(Map.of(
                "get",
                stored,
                "writingIndex",
                0L,
                "writtenIndex",
                0L,
                "spilledBytes",
                0L,
                "changesBytesMax",
                1L,
                "memory",
                TableMemory.UNLIMITED));
        Backing disk = (Backing) Proxy.newProxyInstance(
                Backing.class.getClassLoader(),
                new Class<?>[] {Backing.class},
                (self, method, none) -> answers.get(method.getName()));
        RowTable table = RowTable.empty(new TestCodec(), 0)
                .over(disk, 1, 100)
                .applyEdit(new RowTable.Edit(key, stored.length, changed), 5);

        answers.put("writingIndex", 5L);
        assertThat(table.trimmed().valueOf(key)).isEqualTo(changed);

        answers.putAll(Map.of("get", changed, "writtenIndex", 5L));
        assertThat(table.trimmed().heapBytes()).isZero();
        assertThat(table.trimmed().valueOf(key)).isEqualTo(changed);
    }

    private int rowsRead;
    private long writtenIndex;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** A table whose disk has the keys from 0 to before this one. */
    private RowTable onDisk(int count) {
        Backing disk = (Backing) Proxy.newProxyInstance(
                Backing.class.getClassLoader(), new Class<?>[] {Backing.class}, (self, method, range) -> {
                    if (method.getName().equals("memory")) {
                        return TableMemory.UNLIMITED;
                    }
                    if (!method.getName().equals("range")) {
                        return method.getName().equals("changesBytesMax") ? 1L << 30 : writtenIndex;
                    }
                    Iterator<byte[]> keys = IntStream.range(0, count)
                            .mapToObj(n -> key((boolean) range[2] ? count - 1 - n : n))
                            .filter(key -> Arrays.compareUnsigned(key, (byte[]) range[0]) >= 0
                                    && Arrays.compareUnsigned(key, (byte[]) range[1]) < 0)
                            .iterator();
                    return (RowCursor) () -> {
                        rowsRead++;
                        return keys.hasNext() ? new Row(keys.next(), key(1)) : null;
                    };
                });
        return RowTable.empty(new TestCodec(), 0).over(disk, count, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void takingFromAQueueDoesNotPayForEarlierDeletions(boolean descending) {
        Cells table = onDisk(1_000);
        for (int taken = 0; taken < 1_000; taken++) {
            Cells.Cell head = table.scan(key(0), key(1_000), descending, any -> false);
            assertThat(head.key()).isEqualTo(key(descending ? 999 - taken : taken));
            table = table.with(head, null, taken + 1);
        }
        assertThat(rowsRead).isLessThan(20_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScanBeginsBehindKnownDeletionsAfterTheyAreWritten(boolean descending) {
        RowTable table = onDisk(101);
        for (int number = 0; number <= 100; number++) {
            table = table.applyEdit(
                    new RowTable.Edit(key(number), Integer.BYTES, number == 50 ? null : Row.DELETED), 1);
        }
        table.scan(key(0), key(101), descending, any -> false);
        writtenIndex = 1;
        rowsRead = 0;

        assertThat(table.trimmed()
                        .scan(key(0), key(101), descending, any -> false)
                        .key())
                .isEqualTo(key(50));
        assertThat(rowsRead).isLessThan(3);
    }

    @Test
    void pagesPassDeletedEntitiesOnce() {
        RowTable table = onDisk(1_000);
        for (int number = 0; number < 999; number++) {
            table = table.applyEdit(new RowTable.Edit(key(number), Integer.BYTES, Row.DELETED), number + 1);
        }
        List<String> found = new ArrayList<>();

        for (int page = 0; page < 10; page++) {
            table.scanRows("", (key, value, bytes) -> found.add(key));
        }

        assertThat(found).hasSize(10);
        assertThat(rowsRead).isLessThan(2_000);
    }

    @Test
    void aScanFindsRowsThatWereAddedAmongDeletedOnes() {
        RowTable table = onDisk(300);
        Random random = new Random(1);
        TreeSet<Integer> model = new TreeSet<>(IntStream.range(0, 300).boxed().toList());
        for (int step = 1; step < 5_000; step++) {
            int number = random.nextInt(300);
            boolean adds = random.nextInt(30) == 0;
            boolean existed = adds ? !model.add(number) : model.remove(number);
            table = table.applyEdit(
                    new RowTable.Edit(key(number), existed ? Integer.BYTES : 0, adds ? key(1) : Row.DELETED), step);
            int from = random.nextInt(300);
            int until = random.nextInt(from, 301);
            boolean descending = random.nextBoolean();
            List<Integer> found = new ArrayList<>();
            table.scan(
                    key(from),
                    key(until),
                    descending,
                    cell -> found.add(ByteBuffer.wrap(cell.key()).getInt()));
            NavigableSet<Integer> range = model.subSet(from, true, until, false);
            assertThat(found)
                    .as("seed 1, step %d", step)
                    .isEqualTo(List.copyOf(descending ? range.descendingSet() : range));
        }
    }
}
