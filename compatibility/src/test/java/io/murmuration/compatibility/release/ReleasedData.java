package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The archives of data that the releases wrote. Each release has one, which is never rewritten. */
final class ReleasedData {
    static final String EARLIER_WITH_SERVICES = "io.murmuration.compatibility.release.ReleasedData#earlierWithServices";

    /** The subdirectory that {@link ServicesWriter} fills. {@link FixtureWriter} fills the root. */
    private static final String SERVICES = "services";

    private ReleasedData() {}

    /** The earlier releases that have timers, effects, idempotency keys, sharded services and backups. */
    static List<Release> earlierWithServices() {
        return Release.earlier().stream()
                .filter(release -> release.isAtLeast(Release.V0_2_0))
                .toList();
    }

    static void extract(Release release, Path directory) throws IOException {
        assertThat(archive(release))
                .as("Record the data of %s: run ReleasedDataIT with -Dreleased-data.write.", release.version())
                .exists();
        Zip.extract(archive(release), directory);
    }

    /** Returns the directory with the data of {@link ServicesWriter}. */
    static Path extractServices(Release release, Path directory) throws IOException {
        extract(release, directory);
        return directory.resolve(SERVICES);
    }

    /** Runs the writers on each release that has no archive yet. */
    static void recordMissing(Path scratch) throws Exception {
        for (Release release : Release.values()) {
            if (!Files.exists(archive(release))) {
                Path data = scratch.resolve(release.version());
                run(release, FixtureWriter.class, data);
                if (release.isAtLeast(Release.V0_2_0)) {
                    run(release, ServicesWriter.class, data.resolve(SERVICES));
                }
                Zip.create(data, archive(release));
            }
        }
    }

    private static Path archive(Release release) {
        return Path.of("src/test/released-data", release.version() + ".zip");
    }

    private static void run(Release release, Class<?> main, Path data) throws Exception {
        Files.createDirectories(data);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process writer = new ProcessBuilder(
                        java, "-XX:TieredStopAtLevel=1", "-cp", release.classPath(), main.getName(), data.toString())
                .redirectErrorStream(true)
                .start();
        try {
            List<String> output = writer.inputReader().lines().toList();
            assertThat(writer.waitFor()).as(String.join("\n", output)).isZero();
        } finally {
            writer.destroyForcibly();
        }
    }
}
