package io.murmuration.benchmarks.entities;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class EntityBenchmarkIT {
    @Test
    void reportsARatioAndTheResidentMemoryOfEachPart(@TempDir Path folder) {
        StringWriter out = new StringWriter();

        int code = EntityBenchmark.run(
                new PrintWriter(out, true),
                "--parts=hot,waiters,uniform,restart",
                "--entities=1000",
                "--large=3000",
                "--hot=100",
                "--waiters=50",
                "--replay=200",
                "--warm-up=0",
                "--repeat=2",
                "--slices=1",
                "--slice=200",
                "--restarts=1",
                "--dir=" + folder,
                "-J-XX:TieredStopAtLevel=1");

        assertThat(code).as(out.toString()).isZero();
        for (String part : new String[] {"hot", "waiters", "uniform", "restart"}) {
            assertThat(out.toString())
                    .containsPattern("] " + part + ": .*\\R  .* ratio of medians \\d.*\\R(  .*\\R)+  resident memory");
        }
        assertThat(folder).isEmptyDirectory();
    }
}
