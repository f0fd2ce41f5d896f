package io.murmuration.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Fills tables on a volume that is so small that their files end at 256 KiB. */
final class IngestionTest {
    private static final int MIB = 1 << 20;
    private static final int ROWS = 200;
    private static final int LENGTH = 4_000;

    private volatile long freeBytes = 16 * MIB;
    private final RocksDbEngine engine = new RocksDbEngine(8 * MIB, new OpenFiles(20), 0, path -> new File("") {
        @Override
        public long getTotalSpace() {
            return 16 * MIB;
        }

        @Override
        public long getUsableSpace() {
            return freeBytes;
        }
    });

    @TempDir
    private Path folder;

    private TableDirectory files;

    @BeforeEach
    void open() {
        files = new TableDirectory(folder, () -> engine, null);
    }

    @AfterEach
    void close() {
        files.close();
        engine.close();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Its value is incompressible. */
    private static Row row(int number) {
        byte[] value = new byte[LENGTH];
        new Random(number).nextBytes(value);
        return new Row(key(number), value);
    }

    private static TableFiles.Table filled(TableFiles.Table table, int rows) {
        IntStream.range(0, rows).forEach(number -> table.ingest(row(number)));
        table.endIngestion();
        return table;
    }

    private static void assertHasRows(TableFiles.Table table, int rows) {
        try (RowCursor cursor = table.cursor(new byte[0])) {
            for (int number = 0; number < rows; number++) {
                assertThat(cursor.next().value()).isEqualTo(row(number).value());
                assertThat(table.get(key(number))).hasSize(LENGTH);
            }
            assertThat(cursor.next()).isNull();
        }
    }

    private Path work() {
        return LocalCluster.entries(folder, ".work").get(0);
    }

    private static long bytesIn(Path directory) {
        return LocalCluster.entries(directory, ".sst").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    @Test
    void rowsNeedNeitherAWriteBufferNorACompaction() {
        try (RocksDatabase table = (RocksDatabase) engine.create(folder.resolve("table"))) {
            IntStream.range(0, ROWS).forEach(number -> table.ingest(row(number)));
            table.endIngestion();

            assertThat(table.property("rocksdb.num-entries-active-mem-table")).isZero();
            assertThat(table.property("rocksdb.estimate-num-keys")).isEqualTo(ROWS);
            assertThat(table.property("rocksdb.compaction-pending")).isZero();
        }
    }

    @Test
    void aTableMayHaveNoRows() {
        assertHasRows(files.copyOf(filled(files.create(), 0).checkpoint(), true), 0);
    }

    @Test
    void aFileEndsEvenIfItsRowsTakeNoSpace() {
        TableFiles.Table table = files.create();

        IntStream.range(0, 1_000).forEach(number -> table.ingest(new Row(key(number), new byte[LENGTH])));

        assertThat(LocalCluster.entries(work(), ".sst")).hasSize(4);
    }

    @Test
    void theRowsNeedTheirSpaceOnlyOnce() {
        freeBytes = 0;
        TableFiles.Table table = files.create();

        for (int number = 0; number < ROWS; number++) {
            table.ingest(row(number));
            table.reclaim(DiskLevel.EXHAUSTED, () -> false, bytes -> {});
            assertThat(bytesIn(work())).isLessThan((number + 1L) * LENGTH * 21 / 20);
        }
        table.endIngestion();

        assertThat(LocalCluster.entries(work(), ".sst")).hasSizeGreaterThan(2);
        assertHasRows(files.copyOf(table.checkpoint(), false), ROWS);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFullDiskFailsTheIngestionWhoseFilesAreThenDeleted() throws IOException {
        TableFiles.Table table = files.create();
        Files.createSymbolicLink(work().resolve(Ingestion.FILE), Path.of("/dev/full"));

        assertThatThrownBy(() -> filled(table, ROWS))
                .isInstanceOfSatisfying(
                        TableFailed.class, failure -> assertThat(failure.kind()).isEqualTo(TableFailed.Kind.DISK))
                .hasMessageContaining("No space left");
        table.close();

        assertThat(folder).isEmptyDirectory();
        assertHasRows(filled(files.create(), ROWS), ROWS);
    }

    @Test
    void aRestartDeletesAnUnfinishedIngestionAndKeepsTheEarlierCheckpoint(@TempDir Path crashes) throws IOException {
        String earlier;
        try (TableFiles.Table table = filled(files.create(), 10)) {
            earlier = table.checkpoint();
        }
        TableFiles.Table table = files.create();

        for (int number = 0; number < ROWS; number++) {
            table.ingest(row(number));
            // After the first row, in the middle of each file, and between two files.
            if (number % 50 == 0 || Files.notExists(work().resolve(Ingestion.FILE))) {
                Path left = copy(folder, crashes.resolve("after-" + number));
                try (TableDirectory restarted = new TableDirectory(left, () -> engine, null)) {
                    assertHasRows(restarted.copyOf(earlier, true), 10);
                }
                assertThat(LocalCluster.entries(left, "")).containsExactly(left.resolve(earlier));
            }
        }
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path each : tree.toList()) {
                Files.copy(each, to.resolve(from.relativize(each)));
            }
        }
        return to;
    }

    @Test
    void deletedRowsFreeTheirSpace() {
        TableFiles.Table table = filled(files.create(), ROWS);
        table.holds(ROWS * LENGTH);
        table.write(IntStream.range(1, ROWS)
                .mapToObj(number -> new Row(key(number), Row.DELETED))
                .toList());
        table.holds(LENGTH);
        Path checkpoint = folder.resolve(table.checkpoint());

        table.reclaim(DiskLevel.AMPLE, () -> false, bytes -> {});

        await().atMost(Duration.ofSeconds(30)).until(() -> bytesIn(checkpoint) < 3 * LENGTH);
        assertHasRows(table, 1);
    }

    @Test
    void aPurgeErasesAnIngestedRow() throws IOException {
        byte[] secret = "secret".getBytes(ISO_8859_1);
        TableFiles.Table table = files.create();
        table.ingest(new Row(secret, secret));
        table.endIngestion();
        table.write(List.of(new Row(secret, Row.DELETED)));

        assertThat(table.compact().getAsBoolean()).isTrue();

        for (Path file : LocalCluster.entries(work(), "")) {
            assertThat(Files.readString(file, ISO_8859_1)).as("%s", file).doesNotContain("secret");
        }
    }
}
