package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.table.TableEngine;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Counts the work of RocksDB, so that no test depends on its speed. Every step of a scan counts as slow. */
@Tag("extended")
final class AgingTableTest {
    private final RocksDbEngine engine = new RocksDbEngine(64 << 20, new OpenFiles(64), 0);
    private final List<TableEngine.Database> tables = new ArrayList<>();
    private int directories;

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        tables.forEach(TableEngine.Database::close);
        engine.close();
    }

    private Path next() {
        return folder.resolve("d" + directories++);
    }

    private TableEngine.Database create() throws IOException {
        tables.add(engine.create(Files.createDirectory(next())));
        return tables.get(tables.size() - 1);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private Path write(TableEngine.Database table, int from, int until, boolean deleted) {
        table.write(IntStream.range(from, until)
                .mapToObj(number -> new Row(key(number), deleted ? Row.DELETED : key(number)))
                .toList());
        Path checkpoint = next();
        table.checkpoint(checkpoint);
        return checkpoint;
    }

    private static List<Integer> read(RowCursor cursor, int count) {
        try (cursor) {
            return Stream.generate(cursor::next)
                    .limit(count)
                    .takeWhile(Objects::nonNull)
                    .map(row -> ByteBuffer.wrap(row.key()).getInt())
                    .toList();
        }
    }

    private long blocksRead() {
        return engine.cacheUse().hits() + engine.cacheUse().misses();
    }

    @Test
    void aMassDeletionFreesTheDiskWithoutFurtherWrites() throws IOException {
        TableEngine.Database table = create();
        write(table, 0, 40_000, false);
        long full = table.diskBytes();

        write(table, 0, 39_000, true);

        await().atMost(Duration.ofSeconds(30)).until(table::diskBytes, bytes -> bytes < full / 10);
    }

    @Test
    void scansFromTheHeadOfAQueuePassItsDeletedKeysOnce() throws IOException {
        TableEngine.Database table = create();
        write(table, 0, 10_010, false);
        write(table, 0, 10_000, true);
        assertThat(read(table.cursor(key(0)), 1)).containsExactly(10_000);
        write(table, 10_000, 10_001, true);
        long before = blocksRead();

        assertThat(read(table.cursor(key(0)), 1)).containsExactly(10_001);

        assertThat(blocksRead() - before).isLessThan(10);
    }

    @Test
    void everyScanSeesTheRowsAtItsStart() throws IOException {
        TableEngine.Database table = create();
        Random random = new Random(1);
        TreeSet<Integer> model = new TreeSet<>(Integer::compareUnsigned);
        for (int step = 0; step < 3_000; step++) {
            int from = random.nextInt(-5, 400);
            int count = random.nextInt(1, 30);
            int until = from + random.nextInt(1, 40);
            boolean bounded = from >= 0 && random.nextBoolean();
            boolean descending = bounded && random.nextBoolean();
            NavigableSet<Integer> range = bounded ? model.subSet(from, true, until, false) : model.tailSet(from, true);
            List<Integer> expected = (descending ? range.descendingSet() : range)
                    .stream().limit(count).toList();
            RowCursor cursor = bounded ? table.range(key(from), key(until), descending) : table.cursor(key(from));
            if (random.nextBoolean()) {
                int number = random.nextInt(-5, 400);
                boolean present = !model.remove(number) && model.add(number);
                table.write(List.of(new Row(key(number), present ? key(number) : Row.DELETED)));
            }
            assertThat(read(cursor, count)).as("seed 1, step %d", step).isEqualTo(expected);
        }
    }

    @Test
    void aReadLoadsOnlyAPartOfTheIndexAndTheFilter() throws IOException {
        TableEngine.Database table = create();
        write(table, 0, 120_000, false);
        long full = table.diskBytes();
        // The compaction takes the rows out of level 0, whose filters are read when a file is opened.
        write(table, 100_000, 120_000, true);
        await().atMost(Duration.ofSeconds(30)).until(table::diskBytes, bytes -> bytes < full);
        Path checkpoint = write(table, 0, 1, false);

        try (RocksDbEngine cold = new RocksDbEngine(1 << 20);
                TableEngine.Database copy = cold.openCopy(checkpoint, Files.createDirectory(next()), false)) {
            assertThat(copy.get(key(7))).isEqualTo(key(7));
            // The whole filter has 125,000 bytes. Write buffers are charged in pieces of 256 KiB.
            assertThat(cold.cacheUse().bytes() % (256 << 10)).isLessThan(40_000);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void furtherTablesMakeOneCloseFiles() throws IOException {
        TableEngine.Database table = create();
        for (int number = 0; number < 30; number++) {
            write(table, number, number + 1, false);
        }
        assertThat(read(table.cursor(key(0)), 30)).hasSize(30);
        assertThat(openTableFiles()).isGreaterThan(OpenFiles.SHARE_MIN);

        create();
        create();

        assertThat(read(table.cursor(key(0)), 30)).hasSize(30);
        assertThat(openTableFiles()).isLessThanOrEqualTo(OpenFiles.SHARE_MIN);
    }

    private long openTableFiles() throws IOException {
        long open = 0;
        for (Path descriptor : LocalCluster.entries(Path.of("/proc/self/fd"), "")) {
            String file = descriptor.toFile().getCanonicalPath();
            open += file.startsWith(folder.toRealPath().toString()) && file.endsWith(".sst") ? 1 : 0;
        }
        return open;
    }
}
