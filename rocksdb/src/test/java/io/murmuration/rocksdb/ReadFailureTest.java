package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

final class ReadFailureTest {

    @Test
    void anIoErrorCountsAsCorruptionOnlyWhileOtherFilesAreReadable(@TempDir Path folder) throws IOException {
        RocksDBException error = new RocksDBException(new Status(Status.Code.IOError, Status.SubCode.None, "pread"));
        try (RocksDbEngine engine = new RocksDbEngine(1 << 20);
                RocksDatabase table = (RocksDatabase) engine.create(folder)) {
            assertThat(table.readFailure(error).kind()).isEqualTo(TableFailed.Kind.CORRUPT);

            Files.delete(folder.resolve("CURRENT"));

            assertThat(table.readFailure(error).kind()).isEqualTo(TableFailed.Kind.DISK);
        }
    }
}
