package io.murmuration.compatibility.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.chaos.Patches;
import io.murmuration.compatibility.life.verdict.Batches;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs one step of a life, or one edit, in another JVM with a patched class first on its class path. */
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

    /** Comparisons that see the names of fields, but not their types. A widened number then reaches an old node. */
    enum NamesAlone {
        BETWEEN_MEMBERS(
                "core/log/PeerTypeSupport.java", "PartHashes.lacking(own, names)", "Set.<String>of()", "the canary"),
        IN_CHECK_RELEASE(
                "data/release/TypeChanges.java",
                "if (Objects.equals(old, now)) {",
                "if (old != null && now != null) {",
                "the rollback's first node");

        private final String file;
        private final String from;
        private final String to;
        private final String stage;

        NamesAlone(String file, String from, String to, String stage) {
            this.file = file;
            this.from = from;
            this.to = to;
            this.stage = stage;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLifeFindsTheWrongAnswer(PlantedBug bug, @TempDir Path directory) throws Exception {
        Patches.compile(bug.name(), bug.file, bug.from, bug.to, directory.resolve("patched"));

        assertThat(failureOf(Lives.class, bug.steps, directory))
                .contains(bug.steps + " has failed: " + WrongAnswer.class.getName() + ": " + bug.query);
    }

    @ParameterizedTest
    @EnumSource
    void anEditFindsTheUntrueVerdict(NamesAlone bug, @TempDir Path directory) throws Exception {
        String edit = "widen:ENTITY:TOP";
        Patches.compile(bug.name(), bug.file, bug.from, bug.to, directory.resolve("patched"));

        assertThat(failureOf(Batches.class, edit, directory))
                .contains(edit + " has failed at " + bug.stage, "Verdict: safe.", "out of range of int");
    }

    /** Returns the output of a program, which must fail. */
    private static String failureOf(Class<?> program, String argument, Path directory) throws Exception {
        Path log = directory.resolve("life.log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        directory.resolve("patched") + File.pathSeparator + System.getProperty("java.class.path"),
                        program.getName(),
                        directory.toString(),
                        argument)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            int exitCode = process.waitFor();
            String output = Files.readString(log);
            assertThat(exitCode).as(output).isEqualTo(1);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
