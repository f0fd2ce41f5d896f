package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica refills from its peers only if the failure counts as corruption. After any other, it retries for good. */
final class DamagedCheckpointTest {

    @ParameterizedTest
    @CsvSource({
        ".sst, deleted",
        ".sst, halved",
        ".sst, emptied",
        "MANIFEST, deleted",
        "MANIFEST, emptied",
        "CURRENT, deleted",
        "CURRENT, emptied"
    })
    void aLostOrTruncatedFileCountsAsCorruption(String name, String damage, @TempDir Path folder) throws IOException {
        try (RocksDbEngine engine = new RocksDbEngine(1 << 20);
                TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            String checkpoint;
            try (TableFiles.Table table = files.create()) {
                table.write(List.of(new Row(new byte[] {1}, new byte[] {2})));
                checkpoint = table.checkpoint();
            }
            Path file = LocalCluster.entries(folder.resolve(checkpoint), "").stream()
                    .filter(entry -> entry.getFileName().toString().contains(name))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            Files.delete(file);
            if (!damage.equals("deleted")) {
                Files.write(file, Arrays.copyOf(bytes, damage.equals("halved") ? bytes.length / 2 : 0));
            }

            for (boolean writable : List.of(true, false)) {
                assertThatThrownBy(() -> files.copyOf(checkpoint, writable).get(new byte[] {1}))
                        .isInstanceOfSatisfying(
                                TableFailed.class,
                                failure -> assertThat(failure.kind())
                                        .as(failure.getMessage())
                                        .isEqualTo(TableFailed.Kind.CORRUPT));
            }
        }
    }

    @Test
    @Tag("slow")
    void aTableWhoseCompactionHasMetCorruptionTakesWritesAfterItIsReopened(@TempDir Path folder) throws IOException {
        List<Row> rows = List.of(new Row(new byte[] {1}, new byte[] {2}));
        try (RocksDbEngine engine = new RocksDbEngine(16 << 20);
                TableDirectory files = new TableDirectory(folder, () -> engine, null)) {
            TableFiles.Table first = files.create();
            first.write(rows);
            String checkpoint = first.checkpoint();
            Path file = LocalCluster.entries(folder.resolve(checkpoint), ".sst").get(0);
            Files.write(file, new byte[] {7, 7, 7, 7}, StandardOpenOption.WRITE);
            Consumer<TableFiles.Table> snapshots = table -> {
                // At 36 uncompacted files, RocksDB would stop the writes.
                for (int count = 0; count < 40; count++) {
                    table.write(rows);
                    table.checkpoint();
                }
            };
            assertThatThrownBy(() -> snapshots.accept(first)).hasMessageContaining("is corrupt");

            TableFiles.Table second = files.copyOf(checkpoint, true);
            snapshots.accept(second);

            assertThat(second.get(new byte[] {1})).containsExactly(2);
        }
    }
}
