package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The harness works. Its figures are not checked. */
@Tag("slow")
final class OverloadBenchmarkIT {
    @Test
    void reportsAndPlotsAPeakThroughJavaAndHttp(@TempDir Path directory) {
        StringWriter report = new StringWriter();
        Path picture = directory.resolve("overload.svg");

        int exitCode = OverloadBenchmark.run(
                new PrintWriter(report, true),
                "--warm-up=3",
                "--seconds=3",
                "--timeout=2",
                "--loads=2",
                "--picture=" + picture);

        assertThat(exitCode).isZero();
        assertThat(report.toString())
                .containsSubsequence("Capacity", "Java at 2.0", "goal", "HTTP at 2.0", "goal", "one timeout later");
        assertThat(picture).content().contains("<svg");
    }
}
