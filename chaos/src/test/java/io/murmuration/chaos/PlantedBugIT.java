package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ordinary schedule and workload find each planted bug. */
@Tag("slow")
@Tag("alone")
final class PlantedBugIT {
    @ParameterizedTest
    @CsvSource({
        "stale-reads, Stale read",
        "forgotten-sessions, Wrong answer|Replicas differ|states differ",
        "forgotten-replies, Double effect|states differ"
    })
    void isAViolation(String bug, String evidence, @TempDir Path directory) {
        StringWriter printed = new StringWriter();

        int exitCode = ChaosCommand.commandLine()
                .setOut(new PrintWriter(printed, true))
                .execute(
                        "--minutes", "2", "--nodes", "3", "--seed", "1", "--plant", bug, "--out", directory.toString());

        assertThat(printed.toString()).containsPattern(evidence);
        assertThat(exitCode).isEqualTo(1);
    }
}
