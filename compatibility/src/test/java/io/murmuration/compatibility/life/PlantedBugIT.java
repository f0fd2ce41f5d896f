package io.murmuration.compatibility.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.chaos.Patches;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs one step of a life in another JVM, with a patched class of the framework first on its class path. */
@Tag("slow")
final class PlantedBugIT {
    enum PlantedBug {
        SKIPPED_SCHEMA_CHECK(
                "core/apply/SchemaEntries.java",
                "if (!refusals.isEmpty()) {",
                "if (false) {",
                "rename-idle-table-without-alias:SNAPSHOT",
                "Notes[table=0"),
        /** A replica serves an index although its sample and its scan have found that it differs from the rows. */
        STALE_INDEX(
                "core/apply/schema/ReplicaSchema.java",
                ".forEach(mismatched::add);",
                ".forEach(id -> {});",
                "change-index-function:SNAPSHOT",
                "Orders[index=mail0"),
        /** A restored group believes what its backup says about a projection. */
        STALE_PROJECTION_STATUS(
                "core/apply/feed/FeedRows.java",
                "each.restored()",
                "each",
                "restore-earlier:LOG",
                "The current report"),
        UNASKED_RESET(
                "actor/feed/ProjectionPlanner.java",
                "case LOST -> foreign(offset);",
                "case LOST -> refill(\"\");",
                "restore-earlier:LOG",
                "Erased unasked");

        private final String file;
        private final String from;
        private final String to;
        private final String steps;
        private final String query;

        PlantedBug(String file, String from, String to, String steps, String query) {
            this.file = file;
            this.from = from;
            this.to = to;
            this.steps = steps;
            this.query = query;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLifeFindsTheWrongAnswer(PlantedBug bug, @TempDir Path directory) throws Exception {
        Path patched = directory.resolve("patched");
        Path log = directory.resolve("life.log");
        Patches.compile(bug.name(), bug.file, bug.from, bug.to, patched);

        Process life = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        patched + File.pathSeparator + System.getProperty("java.class.path"),
                        Lives.class.getName(),
                        directory.toString(),
                        bug.steps)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            int exitCode = life.waitFor();
            assertThat(Files.readString(log))
                    .contains(bug.steps + " has failed: " + WrongAnswer.class.getName() + ": " + bug.query);
            assertThat(exitCode).isEqualTo(1);
        } finally {
            life.destroyForcibly();
        }
    }
}
