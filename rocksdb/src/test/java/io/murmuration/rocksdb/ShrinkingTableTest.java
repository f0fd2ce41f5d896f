package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.actor.table.TableEngine;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
final class ShrinkingTableTest {
    private static final int LENGTH = 20_000;
    private static final Duration LONG = Duration.ofSeconds(30);

    private final RocksDbEngine engine = new RocksDbEngine(64 << 20);

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        engine.close();
    }

    private static Row row(int number, int length) {
        byte[] value = new byte[length];
        new Random(number).nextBytes(value);
        return new Row(ByteBuffer.allocate(Integer.BYTES).putInt(number).array(), value);
    }

    private static List<Row> rows(int from, int until, int length) {
        return IntStream.range(from, until)
                .mapToObj(number -> row(number, length))
                .toList();
    }

    private static long bytes(List<Path> files) {
        return files.stream().mapToLong(file -> file.toFile().length()).sum();
    }

    private List<Path> filesOf(String checkpoint) {
        return LocalCluster.entries(folder.resolve(checkpoint), ".sst");
    }

    @ParameterizedTest
    @CsvSource({"0, false", "10, false", "0, true"})
    void theCheckpointReleasesDeletedAndShortenedRows(int length, boolean restarts) {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            table.write(rows(0, 50, LENGTH));
            table.holds(50L * LENGTH);
            table.checkpoint();
            table.write(rows(1, 50, length));
            String checkpoint = table.checkpoint();
            table = restarts ? files.copyOf(checkpoint, true) : table;
            table.holds(LENGTH + 49L * length);
            assertThat(bytes(filesOf(checkpoint))).isGreaterThan(50L * LENGTH);

            table.reclaim(DiskLevel.AMPLE, () -> false, size -> {});

            await().atMost(LONG).until(() -> bytes(filesOf(checkpoint)) < 2 * LENGTH);
            TableFiles.Table copy = files.copyOf(checkpoint, false);
            assertThat(copy.get(row(0, 0).key())).isEqualTo(row(0, LENGTH).value());
            assertThat(copy.get(row(7, 0).key())).isEqualTo(row(7, length).value());
        }
    }

    @ParameterizedTest
    @CsvSource({"LOW, false", "FULL, true"})
    void aShortageFreesASmallShareOfDeadRows(DiskLevel level, boolean restarts) {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            table.write(rows(0, 400, LENGTH));
            table.holds(400L * LENGTH);
            table.checkpoint();
            table.write(rows(0, 20, 10));
            String checkpoint = table.checkpoint();
            table = restarts ? files.copyOf(checkpoint, true) : table;
            table.holds(380L * LENGTH);
            CompletableFuture<Long> kept = new CompletableFuture<>();
            table.reclaim(DiskLevel.AMPLE, () -> false, kept::complete);
            assertThat(kept.join()).isGreaterThan(400L * LENGTH);

            table.reclaim(level, () -> false, size -> {});

            await().atMost(Duration.ofSeconds(10)).until(() -> bytes(filesOf(checkpoint)) < 390L * LENGTH);
        }
    }

    @Test
    void aTableThatShrinksMoreSlowlyThanItIsWrittenIsNotRewritten() {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            table.write(rows(0, 400, LENGTH));
            table.holds(400L * LENGTH);

            for (int round = 1; round <= 10; round++) {
                table.write(rows(20 * round - 20, 20 * round, 0));
                table.write(rows(390 + 10 * round, 400 + 10 * round, LENGTH));
                table.holds((400 - 10L * round) * LENGTH);

                assertThat(table.isReclaiming()).as("round %d", round).isFalse();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"AMPLE, 25", "LOW, 10"})
    void writesToOtherRowsPostponeASweepOnlyUntilHalfIsGoneOrSpaceIsShort(DiskLevel level, int rounds) {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            table.write(rows(0, 400, LENGTH));
            table.holds(400L * LENGTH);
            table.checkpoint();
            for (int round = 1; round <= rounds; round++) {
                table.write(rows(10 * round - 10, 10 * round, 1));
                table.holds((400 - 10L * round) * LENGTH);
                table.write(rows(390, 400, LENGTH));
            }
            String checkpoint = table.checkpoint();

            table.reclaim(level, () -> false, size -> {});

            await().atMost(LONG).until(() -> bytes(filesOf(checkpoint)) < (405 - 10L * rounds) * LENGTH);
        }
    }

    @Test
    void aRestartKeepsTheOverwrittenRowsOfABusyTable() {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            table.write(rows(0, 100, LENGTH));
            table.checkpoint();
            table.write(rows(0, 70, LENGTH));
            table = files.copyOf(table.checkpoint(), true);
            table.holds(100L * LENGTH);
            CompletableFuture<Long> kept = new CompletableFuture<>();

            table.reclaim(DiskLevel.AMPLE, () -> false, kept::complete);

            assertThat(kept.join()).isGreaterThan(170L * LENGTH);
        }
    }

    @Test
    void laterWritesNeverReachTheCheckpoint() {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            table.write(rows(0, 50, LENGTH));
            table.holds(50L * LENGTH);
            String checkpoint = table.checkpoint();
            table.write(rows(0, 50, 0));
            table.holds(0);
            CompletableFuture<Long> compacted = new CompletableFuture<>();

            table.reclaim(DiskLevel.AMPLE, () -> false, compacted::complete);

            assertThat(compacted).succeedsWithin(LONG).isEqualTo(0L);
            assertThat(files.copyOf(checkpoint, false).get(row(7, 0).key())).hasSize(LENGTH);
        }
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aCheckpointOpensAfterEachStepOfItsRenewal(boolean newManifest) throws IOException {
        Path checkpoint = folder.resolve("checkpoint");
        try (TableEngine.Database table = engine.create(folder.resolve("table"))) {
            table.write(rows(0, 5, 10));
            table.checkpoint(folder.resolve("first"));
            table.write(rows(1, 5, 0));
            table.checkpoint(checkpoint);
            table.beginSweep();
            assertThat(table.sweep(10)).isEqualTo(TableEngine.Sweep.MORE);
            if (newManifest) {
                table.compact();
            }
            table.checkpoint(folder.resolve("later"));
        }
        for (CheckpointRenewal.Step step : CheckpointRenewal.steps(checkpoint, folder.resolve("later"))) {
            step.run();
            try (TableEngine.Database copy = engine.openCopy(checkpoint, Files.createTempDirectory(folder, ""), true)) {
                assertThat(copy.get(row(0, 0).key())).isEqualTo(row(0, 10).value());
                assertThat(copy.get(row(1, 0).key())).isEmpty();
            }
        }
    }

    @Test
    @Tag("slow")
    void scatteredDeletionsAreCompactedInSmallSteps() throws IOException {
        try (TableEngine.Database table = engine.create(folder.resolve("table"))) {
            for (int from = 0; from < 12_000; from += 100) {
                table.write(rows(from, from + 100, LENGTH));
            }
            table.checkpoint(folder.resolve("full"));
            table.write(IntStream.range(0, 3_000)
                    .mapToObj(number -> row(4 * number, 0))
                    .toList());
            table.checkpoint(folder.resolve("last"));
            await().atMost(LONG).until(() -> table.sweep(0) == TableEngine.Sweep.DONE);
            table.beginSweep();

            for (boolean more = true; more; ) {
                List<Path> before = filesOf("table");
                more = table.sweep(9_000L * LENGTH) != TableEngine.Sweep.DONE;
                assertThat(bytes(filesOf("table").stream()
                                .filter(file -> !before.contains(file))
                                .toList()))
                        .isLessThan(2 * Sweeper.STEP_BYTES);
            }

            assertThat(table.diskBytes()).isLessThan(9_200L * LENGTH);
        }
    }
}
