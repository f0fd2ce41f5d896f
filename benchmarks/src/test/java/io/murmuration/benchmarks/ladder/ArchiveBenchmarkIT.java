package io.murmuration.benchmarks.ladder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ArchiveBenchmarkIT {
    @Test
    void reportsBothRatios(@TempDir Path folder) {
        StringWriter out = new StringWriter();
        int code = ArchiveBenchmark.run(
                new PrintWriter(out, true),
                "--entities=1000",
                "--shards=2",
                "--interval=1",
                "--warm-up=0",
                "--repeat=1",
                "--window=300",
                "--dir=" + folder,
                "-J-XX:TieredStopAtLevel=1");
        assertThat(code).as(out.toString()).isZero();
        assertThat(out.toString())
                .containsSubsequence("with the archiver", "by window", "catch-up added: ratio", "Restore: ", "ratio");
    }
}
