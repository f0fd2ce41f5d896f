package io.murmuration.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class WaitingBenchmarkIT {
    @Test
    void measuresThroughputAndWakingInEachPlace(@TempDir Path folder) {
        StringWriter out = new StringWriter();

        int code = WaitingBenchmark.run(
                new PrintWriter(out, true),
                "--waiters=20",
                "--queries=changing",
                "--warm-up=0",
                "--repeat=1",
                "--window=200",
                "--dir=" + folder,
                "-J-XX:TieredStopAtLevel=1");

        assertThat(code).as(out.toString()).isZero();
        assertThat(out.toString().lines().filter(line -> line.startsWith("A waiter on the ")))
                .hasSize(6);
        assertThat(out.toString().lines().filter(line -> line.contains("commands per second")))
                .hasSize(3);
    }
}
