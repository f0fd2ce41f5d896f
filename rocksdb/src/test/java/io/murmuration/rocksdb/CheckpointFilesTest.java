package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.actor.table.TableEngine.Database;
import io.murmuration.core.model.table.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

final class CheckpointFilesTest {
    private static final byte[] KEY = {1};

    /** A link from another file system to this one fails. */
    static final class InSharedMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "murmuration-");
        }
    }

    private final RocksDbEngine engine = new RocksDbEngine(16 << 20);

    /** Incompressible, so that a copy takes several reads. */
    private final byte[] value = new byte[700_000];

    @TempDir
    private Path folder;

    CheckpointFilesTest() {
        new Random(1).nextBytes(value);
    }

    @AfterEach
    void closeEngine() {
        engine.close();
    }

    private Path checkpoint(Path directory) throws IOException {
        try (Database table = engine.create(Files.createTempDirectory(folder, "work"))) {
            table.write(List.of(new Row(KEY, value)));
            table.checkpoint(directory);
            table.write(List.of(new Row(KEY, Row.DELETED)));
            table.compact();
        }
        return directory;
    }

    private void assertOpens(Path checkpoint) throws IOException {
        for (boolean writable : List.of(false, true)) {
            try (Database copy = engine.openCopy(checkpoint, Files.createTempDirectory(folder, "work"), writable)) {
                assertThat(copy.get(KEY)).isEqualTo(value);
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aCheckpointOpensIfItsFilesCannotBeLinked(@TempDir(factory = InSharedMemory.class) Path elsewhere)
            throws IOException {
        assumeTrue(!Files.getFileStore(elsewhere).equals(Files.getFileStore(folder)));

        assertOpens(checkpoint(elsewhere.resolve("checkpoint")));
    }

    /** A dangling link in the place of its staging directory gives RocksDB an I/O error, as EPERM from link() does. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aCheckpointIsMadeAlthoughRocksDbFailsToAssembleIt() throws IOException {
        Files.createSymbolicLink(folder.resolve("checkpoint.tmp"), folder.resolve("missing"));

        assertOpens(checkpoint(folder.resolve("checkpoint")));
    }

    @Test
    void aCheckpointHasTheFormatThatOlderVersionsAreRefusedFor() throws IOException {
        Path checkpoint = checkpoint(folder.resolve("checkpoint"));
        assertThat(RocksLibrary.hasNewestFormat(checkpoint)).isTrue();

        for (Path table : LocalCluster.entries(checkpoint, ".sst")) {
            Files.write(table, new byte[] {7});
        }
        assertThat(RocksLibrary.hasNewestFormat(checkpoint)).isFalse();
    }
}
