package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.actor.table.TableEngine;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** A table whose rows are overwritten on a volume that reports little free space. */
@Tag("extended")
final class ScarceSpaceTest {
    private static final int ROWS = 20;
    private static final int LENGTH = 20_000;
    private static final long LIVE = ROWS * LENGTH;

    private volatile long freeBytes = 100 << 20;
    private final Random random = new Random(1);

    @SuppressWarnings("serial") // never serialized
    private final File volume = new File("") {
        @Override
        public long getTotalSpace() {
            return 128 << 20;
        }

        @Override
        public long getUsableSpace() {
            return freeBytes;
        }
    };

    private final RocksDbEngine engine =
            new RocksDbEngine(64 << 20, OpenFiles.ofProcess(), Long.MAX_VALUE, path -> volume);

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        engine.close();
    }

    private List<Row> rows() {
        return IntStream.range(0, ROWS)
                .mapToObj(key -> {
                    byte[] value = new byte[LENGTH];
                    random.nextBytes(value);
                    return new Row(new byte[] {(byte) key}, value);
                })
                .toList();
    }

    private String overwrite(TableFiles.Table table) {
        table.write(rows());
        table.holds(LIVE);
        return table.checkpoint();
    }

    private long bytesOf(String checkpoint) {
        return LocalCluster.entries(folder.resolve(checkpoint), ".sst").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    @Test
    void aFullNodeFreesOverwrittenRowsByItself() {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            overwrite(table);
            String checkpoint = overwrite(table);

            table.reclaim(DiskLevel.FULL, () -> false, size -> {});

            await().atMost(Duration.ofSeconds(30)).until(() -> bytesOf(checkpoint) < LIVE + LENGTH);
        }
    }

    @Test
    void aSnapshotWaitsUntilCompactionHasCaughtUp() {
        freeBytes = 5 * LIVE;
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            for (int round = 0; round < 3; round++) {
                String checkpoint = overwrite(table);
                assertThat(table.makeRoom(() -> false)).isTrue();
                assertThat(bytesOf(checkpoint)).isLessThan(LIVE + LENGTH);
            }
        }
    }

    @Test
    void neitherAPurgeNorASnapshotOfPinnedFilesGetsTheLastSpace() {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            overwrite(table);
            freeBytes = LIVE;
            table.reclaim(DiskLevel.EXHAUSTED, () -> true, size -> {});

            assertThatThrownBy(table::compact).hasMessageContaining("No space left");
            assertThat(table.makeRoom(() -> true)).isFalse();
            assertThat(table.makeRoom(() -> false))
                    .as("deletions can be written")
                    .isTrue();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aCompactionThatFoundNoSpaceIsOnlyPostponed() throws IOException {
        try (TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table table = files.create();
            overwrite(table);
            String checkpoint = overwrite(table);
            Path work = LocalCluster.entries(folder, ".work").get(0);
            for (int number = 0; number < 50; number++) {
                Path next = work.resolve(String.format(Locale.ROOT, "%06d.sst", number));
                if (Files.notExists(next)) {
                    Files.createSymbolicLink(next, Path.of("/dev/full"));
                }
            }
            assertThatThrownBy(table::compact).hasMessageContaining("cannot use the disk");

            for (Path file : LocalCluster.entries(work, ".sst")) {
                if (Files.isSymbolicLink(file)) {
                    Files.deleteIfExists(file);
                }
            }

            assertThat(table.makeRoom(() -> false)).isTrue();
            table.reclaim(DiskLevel.EXHAUSTED, () -> false, size -> {});
            await().atMost(Duration.ofSeconds(30)).until(() -> bytesOf(checkpoint) < LIVE + LENGTH);

            // Each row fills a write buffer, so that writes must wait for flushes.
            byte[] large = new byte[9 << 20];
            random.nextBytes(large);
            for (byte key = 0; key < 4; key++) {
                table.write(List.of(new Row(new byte[] {key}, large)));
            }
            assertThat(bytesOf(table.checkpoint())).isGreaterThan(4L * large.length);
        }
    }

    @Test
    void aCompactionThatLosesItsRoomEndsAndDeletesItsOutput() throws RocksDBException {
        Path slow = folder.resolve("slow");
        try (TableEngine.Database table = engine.create(folder.resolve("table"))) {
            table.write(rows());
            table.checkpoint(slow);
        }
        List<Path> before = LocalCluster.entries(slow, ".sst");
        try (RateLimiter speed = new RateLimiter(LIVE / 5);
                Options options = new Options().setTargetFileSizeBase(LENGTH).setRateLimiter(speed);
                RocksDB db = RocksDB.open(options, slow.toString())) {
            var compaction = CompletableFuture.runAsync(new ManualCompaction(db, new TableVolume(volume))::run);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> LocalCluster.entries(slow, ".sst").size() > before.size());

            freeBytes = 1 << 20;

            assertThatThrownBy(compaction::join).hasMessageContaining("the rest of a compaction");
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(LocalCluster.entries(slow, ".sst")).hasSameElementsAs(before));
        }
    }

    @Test
    void noCompactionStartsWithoutRoomEvenAfterARestart() throws IOException {
        freeBytes = LIVE + LENGTH;
        try (TableEngine.Database table = engine.create(folder.resolve("table"))) {
            for (int round = Sweeper.UNMERGED_FILES_MAX; round >= 0; round--) {
                table.write(rows());
                table.checkpoint(folder.resolve("checkpoint" + round));
            }
        }
        Path work = Files.createDirectory(folder.resolve("reopened"));
        try (TableEngine.Database table = engine.openCopy(folder.resolve("checkpoint0"), work, true)) {
            assertThat(table.sweep(LIVE)).isEqualTo(TableEngine.Sweep.LATER);
            assertThat(table.diskBytes()).isGreaterThan(Sweeper.UNMERGED_FILES_MAX * LIVE);

            freeBytes = 100 << 20;
            assertThat(table.conserveSpace(true)).isTrue();
            assertThat(table.conserveSpace(false)).isFalse();
            await().atMost(Duration.ofSeconds(30)).until(() -> table.diskBytes() < 2 * LIVE);
        }
    }
}
