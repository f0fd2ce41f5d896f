package io.murmuration.compatibility.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The newest release has all its recordings. With {@code -Dreleased-data.write}, the writers first run on that release
 * for each archive of {@link ReleasedData} that it lacks.
 */
final class RecordReleaseIT {
    private static final Release RELEASE = Release.NEWEST;

    @TempDir
    Path scratch;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void theNewestReleaseIsRecorded() throws Exception {
        if (System.getProperty("released-data.write") != null) {
            recordMissing();
        }

        assertThat(ReleasedData.archivesOf(RELEASE))
                .as("Record the data: run this test with -Dreleased-data.write.")
                .allMatch(Files::exists);
        assertThat(ReleasedData.samplesOf(RELEASE)).isNotEmptyFile();
    }

    private void recordMissing() throws Exception {
        for (ReleasedData data : ReleasedData.values()) {
            if (!Files.exists(data.archive(RELEASE))) {
                Path root = scratch.resolve(data.name());
                write(data, root);
                removeLocalPaths(root);
                Zip.create(root, data.archive(RELEASE));
            }
        }
        if (!Files.exists(ReleasedData.samplesOf(RELEASE))) {
            Files.write(
                    ReleasedData.samplesOf(RELEASE),
                    Samples.of(RELEASE, scratch).lines());
        }
    }

    private void write(ReleasedData data, Path root) throws Exception {
        switch (data) {
            case GROUPS, SERVICES -> {
                run(FixtureWriter.class, root);
                run(ServicesWriter.class, ReleasedData.SERVICES.directoryIn(root));
            }
            case ENTITIES -> run(EntitiesWriter.class, root);
            case TABLES -> run(TablesWriter.class, root);
            case RESULTS -> run(ResultsWriter.class, root);
            case UNDO -> run(UndoWriter.class, root);
            case REPAIRS -> run(RepairsWriter.class, root);
            case HALTS -> run(HaltsWriter.class, root);
            case STOPPED -> {
                for (StoppedCluster stopped : StoppedCluster.of(RELEASE).toList()) {
                    Path nodes = Files.createDirectories(stopped.directoryIn(root));
                    ServerProcess.run(RELEASE.classPath(), scratch, StoppedClusterWriter.class, nodes, stopped.level());
                }
            }
        }
    }

    private void run(Class<?> writer, Path directory) throws Exception {
        ServerProcess.run(RELEASE.classPath(), scratch, writer, Files.createDirectories(directory));
    }

    /** RocksDB never reads its file {@code LOG}, which names local paths. No other file may name one. */
    private void removeLocalPaths(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.endsWith("LOG")) {
                    Files.delete(file);
                } else {
                    assertThat(Files.readString(file, ISO_8859_1).contains(scratch.toString()))
                            .withFailMessage("%s names a local path.", file)
                            .isFalse();
                }
            }
        }
    }
}
