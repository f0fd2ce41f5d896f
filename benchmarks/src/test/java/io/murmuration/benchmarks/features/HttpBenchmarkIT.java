package io.murmuration.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The harness works. Its figures are not checked. */
@Tag("slow")
final class HttpBenchmarkIT {
    @Test
    void comparesEachWorkloadInBothForms() {
        StringWriter report = new StringWriter();

        int exitCode = HttpBenchmark.run(new PrintWriter(report, true), "--warm-up", "0", "--repeat", "1");

        assertThat(exitCode).isZero();
        assertThat(report.toString().lines().filter(line -> line.contains("per second")))
                .hasSize(6)
                .allMatch(line -> line.contains("ratio"));
    }
}
