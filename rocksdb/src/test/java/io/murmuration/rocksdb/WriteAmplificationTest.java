package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.core.model.table.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class WriteAmplificationTest {
    @Test
    void smallSnapshotsWithScatteredKeysDoNotKeepRewritingTheWholeTable(@TempDir Path directory) throws IOException {
        assertThat(amplification(directory, 32 << 20, 160, 250)).isLessThan(9);
    }

    @Test
    void largeSnapshotsAreNotEachMergedThroughAllLevels(@TempDir Path directory) throws IOException {
        assertThat(amplification(directory, 192 << 20, 12, 8_000)).isLessThan(4);
    }

    /** Divides the bytes that reach the disk by those of the resulting table. */
    private static double amplification(Path directory, long memoryBytes, int snapshots, int rows) throws IOException {
        Random random = new Random(1);
        try (RocksDbEngine engine = new RocksDbEngine(memoryBytes);
                RocksDatabase table = (RocksDatabase) engine.create(directory.resolve("table"))) {
            long before = bytesWritten();
            for (int snapshot = 0; snapshot < snapshots; snapshot++) {
                table.write(Stream.generate(() -> new Row(bytes(random, 16), bytes(random, 2_000)))
                        .limit(rows)
                        .toList());
                Path checkpoint = directory.resolve("checkpoint-" + snapshot);
                table.checkpoint(checkpoint);
                await().pollInterval(Duration.ofMillis(2))
                        .atMost(Duration.ofSeconds(30))
                        .until(() -> table.property("rocksdb.compaction-pending") == 0
                                && table.property("rocksdb.num-running-compactions") == 0);
            }

            return (double) (bytesWritten() - before) / table.diskBytes();
        }
    }

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static long bytesWritten() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/io")).stream()
                .filter(line -> line.startsWith("wchar:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }
}
