package io.murmuration.benchmarks.ladder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class LadderBenchmarkIT {
    @Test
    void countsEachCostOnBothSidesAndChecksTheService(@TempDir Path folder) {
        StringWriter out = new StringWriter();
        int code = LadderBenchmark.run(
                new PrintWriter(out, true),
                "expiry:1,8",
                "--against-rung=key",
                "--against=" + Builds.OWN,
                "--entities=500",
                "--shards=2",
                "--warm-up=0",
                "--repeat=1",
                "--window=300",
                "--dir=" + folder,
                "--profile=" + folder,
                "-J-Xmx768m",
                "-J-XX:TieredStopAtLevel=1");

        assertThat(code).as(out.toString()).isZero();
        assertThat(out.toString()).containsSubsequence("expiry, 1", "ratio", "expiry, 8", "ratio", "passed");
        String[] cells = out.toString().split("expiry, 1 +", 2)[1].split("\\s+", -1);
        assertThat(List.of(Costs.Kind.ALLOCATED, Costs.Kind.READS, Costs.Kind.MESSAGES, Costs.Kind.FSYNCS))
                .as(out.toString())
                .allMatch(kind ->
                        Double.parseDouble(cells[List.of(Costs.Kind.values()).indexOf(kind)]) > 0);
        assertThat(folder.resolve("expiry-8-other.jfr")).isNotEmptyFile();
    }
}
