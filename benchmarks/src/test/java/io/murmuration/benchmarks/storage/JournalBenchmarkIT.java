package io.murmuration.benchmarks.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the journal benchmark runs and reports its results. Performance is not asserted. */
@Tag("slow")
final class JournalBenchmarkIT {

    @Test
    void measuresTheJournalBesideTheBareLoopAndARecovery(@TempDir Path folder) throws Exception {
        StringWriter out = new StringWriter();
        Path disk = folder.resolve("disk");

        int code = JournalBenchmark.run(
                new PrintWriter(out, true),
                "--seconds=0.2",
                "--warm-up=0.2",
                "--payloads=64",
                "--recover=8",
                "--dir=" + disk);

        assertThat(code).as(out.toString()).isZero();
        JsonNode report = new ObjectMapper()
                .readTree(out.toString().lines().reduce((one, next) -> next).orElseThrow());
        assertThat(report.get("windows")).hasSize(9).allSatisfy(window -> {
            for (String what : List.of("pekko", "engine", "bare")) {
                assertThat(window.get(what).get("perSecond").asLong()).as(what).isPositive();
            }
            assertThat(window.get("failures").asLong()).isZero();
        });
        assertThat(report.get("recovery").get("mebibytes").asLong()).isGreaterThanOrEqualTo(8);
        assertThat(disk).isEmptyDirectory();
    }
}
