package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/** The archives of data that each release since a certain one has written. They are never rewritten. */
enum ReleasedData {
    /** Of {@link FixtureWriter}. */
    GROUPS("", Release.V0_1_0),

    /** Of {@link ServicesWriter}, in a subdirectory of the same archive. */
    SERVICES("", Release.V0_2_0),

    /** Of {@link EntitiesWriter}. */
    ENTITIES("-entities", Release.V0_3_0),

    /** Of {@link TablesWriter}. */
    TABLES("-tables", Release.V0_4_0),

    /** Of {@link ResultsWriter}. */
    RESULTS("-results", Release.V0_5_0),

    /** Of {@link UndoWriter}. */
    UNDO("-undo", Release.V0_6_0),

    /** Of {@link RepairsWriter}. */
    REPAIRS("-repairs", Release.V0_6_0),

    /** Of {@link HaltsWriter}. */
    HALTS("-halts", Release.V0_6_0),

    /** Of {@link StoppedClusterWriter}, with a subdirectory for each feature level that the release has added. */
    STOPPED("-stopped", Release.V0_1_0);

    private static final Path DIRECTORY = Path.of("src/test/released-data");

    private final String suffix;
    private final Release first;

    ReleasedData(String suffix, Release first) {
        this.suffix = suffix;
        this.first = first;
    }

    static List<Path> archivesOf(Release release) {
        return Stream.of(values())
                .filter(data -> release.isAtLeast(data.first))
                .map(data -> data.archive(release))
                .distinct()
                .toList();
    }

    /** The lines of {@link Samples}, as the build that recorded the release has read them. */
    static Path samplesOf(Release release) {
        return DIRECTORY.resolve(release.version() + "-samples.txt");
    }

    List<Release> releases() {
        return List.copyOf(EnumSet.range(first, Release.NEWEST));
    }

    List<Release> earlierReleases() {
        return releases().stream().filter(release -> release != Release.NEWEST).toList();
    }

    Path archive(Release release) {
        return DIRECTORY.resolve(release.version() + suffix + ".zip");
    }

    /** Extracts the data into a new subdirectory, and returns the directory that its writer has filled. */
    Path extract(Release release, Path directory) throws IOException {
        assertThat(archive(release))
                .as("Record the data: run RecordReleaseIT with -Dreleased-data.write.")
                .exists();
        Path root = Files.createTempDirectory(directory, "released");
        Zip.extract(archive(release), root);
        return directoryIn(root);
    }

    Path directoryIn(Path root) {
        return this == SERVICES ? root.resolve("services") : root;
    }
}
