package io.murmuration.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteBuffersTest {
    private static final int MIB = 1 << 20;
    private static final byte[] KEY = {1};

    private volatile long freeBytes = 1L << 40;
    private final RocksDbEngine engine = new RocksDbEngine(32 * MIB, new OpenFiles(20), 0, path -> new File("") {
        @Override
        public long getTotalSpace() {
            return 1L << 40;
        }

        @Override
        public long getUsableSpace() {
            return freeBytes;
        }
    });

    @TempDir
    private Path folder;

    private TableDirectory files;
    private TableFiles.Table table;

    @BeforeEach
    void open() {
        files = new TableDirectory(folder, () -> engine, null);
        table = files.create();
    }

    @AfterEach
    void close() {
        files.close();
        engine.close();
    }

    private static List<Row> row(int length) {
        return List.of(new Row(KEY, new byte[length]));
    }

    @Test
    void nearlyEmptyBuffersTakeLittleMemory() {
        for (int count = 0; count < 8; count++) {
            assertThat(files.create().tryWrite(row(3_000))).isTrue();
        }

        assertThat(engine.cacheUse().bytes()).isLessThan(MIB);
    }

    @Test
    void buffersThatCursorsKeepCountAgainstTheLimit() {
        List<RowCursor> cursors = new ArrayList<>();
        while (cursors.size() < 6 && table.tryWrite(row(3 * MIB))) {
            cursors.add(table.cursor(KEY));
            table.checkpoint();
        }
        assertThat(cursors).hasSize(5);

        cursors.forEach(RowCursor::close);

        assertThat(table.tryWrite(row(1))).isTrue();
    }

    @Test
    void scansKeepTheirRowsButNoBuffers() {
        byte[] before = {0, 1};
        table.write(List.of(new Row(before, KEY)));
        List<RowCursor> scans = new ArrayList<>();
        for (int scan = 0; scan < 8; scan++) {
            List<Row> rows = row(3 * MIB + scan);
            // A running compaction also pins some of the cache.
            await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30)).until(() -> table.tryWrite(rows));
            scans.add(table.scan(new byte[0]));
            assertThat(scans.get(scan).next().key()).isEqualTo(before);
            assertThat(table.tryWrite(row(1))).isFalse();

            table.detachScans();
            table.write(row(3 * MIB - 1));
            table.checkpoint();
        }

        for (int scan = 0; scan < 8; scan++) {
            assertThat(scans.get(scan).next().value().length).isEqualTo(3 * MIB + scan);
            assertThat(scans.get(scan).next()).isNull();
        }
    }

    /** RocksDB moves the files of sorted rows to lower levels without opening them again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theIndicesOfAnImportedTableLeaveRoomForSpills(boolean ingests, @TempDir Path other) {
        try (RocksDbEngine small = new RocksDbEngine(8 * MIB, new OpenFiles(512), 0);
                TableDirectory directory = new TableDirectory(other, () -> small, null)) {
            TableFiles.Table imported = directory.create();
            // Each row fills a block, and its whole key enters the index.
            for (int row = 0; row < 15_000; row++) {
                byte[] key = ByteBuffer.allocate(400).putInt(396, row).array();
                if (ingests) {
                    imported.ingest(new Row(key, new byte[4_000]));
                } else {
                    imported.write(List.of(new Row(key, new byte[4_000])));
                }
            }
            imported.endIngestion();
            imported.checkpoint();

            await().atMost(Duration.ofSeconds(30)).until(() -> imported.tryWrite(row(1)));
            assertThat(small.cacheUse().bytes()).isLessThanOrEqualTo(9 * MIB);
        }
    }

    @Test
    void aScanThatHasEndedDelaysNoSpill() {
        table.scan(KEY).close();

        assertThat(table.tryWrite(row(1))).isTrue();
    }

    @Test
    void deletionsAreBufferedUntilAFlush() {
        table.tryWrite(row(0));
        assertThat(table.bufferedDeletionsMax()).isOne();

        table.checkpoint();

        assertThat(table.bufferedDeletionsMax()).isZero();
    }

    @Test
    void nothingIsBufferedThatTheVolumeMightNotTake() {
        freeBytes = 16 * MIB;

        assertThat(table.tryWrite(row(1))).isFalse();
    }

    @Test
    void aTableThatHasShrunkIsReclaimingUntilItsSweepHasEnded() {
        table.write(row(MIB));
        table.holds(MIB);
        table.checkpoint();
        assertThat(table.isReclaiming()).isFalse();
        table.write(row(1));
        table.holds(1);
        table.checkpoint();
        assertThat(table.isReclaiming()).isTrue();

        table.reclaim(DiskLevel.AMPLE, () -> false, bytes -> {});

        await().atMost(Duration.ofSeconds(45)).until(() -> !table.isReclaiming());
        assertThat(table.diskBytes()).isLessThan(3_000);
    }

    @Test
    void onlyTheLatestUnflushedRowsAreBuffered() {
        table.write(List.of(new Row(new byte[] {2}, KEY)));
        table.checkpoint();
        table.tryWrite(row(5));
        table.tryWrite(row(7));
        List<Integer> lengths = new ArrayList<>();

        table.bufferedRows(row -> lengths.add(row.value().length));

        assertThat(lengths).containsExactly(7);
    }

    @Test
    void aCheckpointKeepsTheFilesThatAreCompactedAfterASpill() {
        byte[] noise = new byte[MIB];
        new Random(1).nextBytes(noise);
        table.write(List.of(new Row(KEY, noise)));
        table.checkpoint();
        table.tryWrite(row(1));
        assertThat(table.keepsReplacedFiles()).isFalse();

        table.compact();
        assertThat(table.keepsReplacedFiles()).isTrue();

        table.checkpoint();
        assertThat(table.keepsReplacedFiles()).isFalse();
    }

    @Test
    void aPurgeErasesARowWhoseDeletionIsOnlyBuffered() throws IOException {
        table.write(List.of(new Row(KEY, "secret".getBytes(ISO_8859_1))));
        String earlier = table.checkpoint();
        assertThat(table.tryWrite(row(0))).isTrue();

        table.compact();

        for (Path file : LocalCluster.entries(folder.resolve(table.checkpoint()), "")) {
            assertThat(Files.readString(file, ISO_8859_1)).doesNotContain("secret");
        }
        assertThat(files.copyOf(earlier, false).get(KEY)).asString(ISO_8859_1).isEqualTo("secret");
    }
}
