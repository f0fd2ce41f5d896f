package io.murmuration.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class RestartBenchmarkIT {
    @Test
    void restartsEachNodeUnderLoadAndRefillsOne(@TempDir Path data) {
        StringWriter out = new StringWriter();

        int code = RestartBenchmark.run(
                new PrintWriter(out, true),
                "--timers=1000",
                "--shards=3",
                "--starts=1",
                "--seconds=2",
                "--dir=" + data,
                "-J-XX:TieredStopAtLevel=1");

        assertThat(code).as(out.toString()).isZero();
        assertThat(out.toString())
                .containsSubsequence("first answer: ", "] n1: ", "] n2: ", "] n3: ", "] n1: ")
                .containsPattern("until caught up: [1-9]")
                .containsPattern("rolling restart: [1-9]");
        assertThat(data).isEmptyDirectory();
    }
}
