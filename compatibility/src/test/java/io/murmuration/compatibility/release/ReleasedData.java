package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/** The archives of data that the releases wrote. They are never rewritten. */
final class ReleasedData {
    static final String EARLIER_WITH_SERVICES = "io.murmuration.compatibility.release.ReleasedData#earlierWithServices";
    static final String WITH_TABLES = "io.murmuration.compatibility.release.ReleasedData#withTables";

    /** The subdirectory that {@link ServicesWriter} fills. {@link FixtureWriter} fills the root. */
    private static final String SERVICES = "services";

    /** Ends the name of the archive that {@link EntitiesWriter} fills. */
    private static final String ENTITIES = "-entities";

    /** Ends the name of the archive that {@link TablesWriter} fills. */
    private static final String TABLES = "-tables";

    /** Ends the name of the archive that {@link ResultsWriter} fills. */
    private static final String RESULTS = "-results";

    private ReleasedData() {}

    /** The earlier releases that have timers, effects, idempotency keys, sharded services and backups. */
    static List<Release> earlierWithServices() {
        return Release.earlier().stream()
                .filter(release -> release.isAtLeast(Release.V0_2_0))
                .toList();
    }

    /** The releases that have entities and the generated HTTP API. */
    static List<Release> withEntities() {
        return List.copyOf(EnumSet.range(Release.V0_3_0, Release.NEWEST));
    }

    static List<Release> earlierWithEntities() {
        return Release.earlier().stream().filter(withEntities()::contains).toList();
    }

    /** The releases that have kinds, tables, answers, feeds and exports. */
    static List<Release> withTables() {
        return List.copyOf(EnumSet.range(Release.V0_4_0, Release.NEWEST));
    }

    static List<Release> earlierWithTables() {
        return Release.earlier().stream().filter(withTables()::contains).toList();
    }

    /** The releases that have logged results, partitions, atomic commands and archives. */
    static List<Release> withResults() {
        return List.copyOf(EnumSet.range(Release.V0_5_0, Release.NEWEST));
    }

    static void extract(Release release, Path directory) throws IOException {
        extract(archive(release, ""), directory);
    }

    private static void extract(Path archive, Path directory) throws IOException {
        assertThat(archive)
                .as("Record the data: run ReleasedDataIT with -Dreleased-data.write.")
                .exists();
        Zip.extract(archive, directory);
    }

    /** Returns the directory with the data of {@link ServicesWriter}. */
    static Path extractServices(Release release, Path directory) throws IOException {
        extract(release, directory);
        return directory.resolve(SERVICES);
    }

    /** Returns the directory with the data of {@link EntitiesWriter}. */
    static Path extractEntities(Release release, Path directory) throws IOException {
        extract(archive(release, ENTITIES), directory.resolve("entities"));
        return directory.resolve("entities");
    }

    /** Returns the directory with the data of {@link TablesWriter}. */
    static Path extractTables(Release release, Path directory) throws IOException {
        extract(archive(release, TABLES), directory.resolve("tables"));
        return directory.resolve("tables");
    }

    /** Returns the directory with the data of {@link ResultsWriter}. */
    static Path extractResults(Release release, Path directory) throws IOException {
        extract(archive(release, RESULTS), directory.resolve("results"));
        return directory.resolve("results");
    }

    /** Runs the writers of each archive that is missing. */
    static void recordMissing(Path scratch) throws Exception {
        for (Release release : Release.values()) {
            if (!Files.exists(archive(release, ""))) {
                Path data = scratch.resolve(release.version());
                run(release, scratch, FixtureWriter.class, data);
                if (release.isAtLeast(Release.V0_2_0)) {
                    run(release, scratch, ServicesWriter.class, data.resolve(SERVICES));
                }
                Zip.create(data, archive(release, ""));
            }
        }
        recordMissing(withEntities(), ENTITIES, EntitiesWriter.class, scratch);
        recordMissing(withTables(), TABLES, TablesWriter.class, scratch);
        recordMissing(withResults(), RESULTS, ResultsWriter.class, scratch);
    }

    private static void recordMissing(List<Release> releases, String suffix, Class<?> writer, Path scratch)
            throws Exception {
        for (Release release : releases) {
            if (!Files.exists(archive(release, suffix))) {
                Path data = scratch.resolve(release.version() + suffix);
                run(release, scratch, writer, data);
                deleteDiagnostics(data);
                Zip.create(data, archive(release, suffix));
            }
        }
    }

    /** RocksDB never reads its file {@code LOG}, which names local paths. */
    private static void deleteDiagnostics(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(path -> path.endsWith("LOG")).toList()) {
                Files.delete(file);
            }
        }
    }

    private static Path archive(Release release, String suffix) {
        return Path.of("src/test/released-data", release.version() + suffix + ".zip");
    }

    private static void run(Release release, Path scratch, Class<?> main, Path data) throws Exception {
        ServerProcess.run(release.classPath(), scratch, main, Files.createDirectories(data));
    }
}
