package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the outage benchmark runs and reports its results. Performance is not asserted. */
@Tag("slow")
final class OutageBenchmarkIT {
    @TempDir
    private Path folder;

    private final StringWriter out = new StringWriter();

    @Test
    void stopsTheLeader() {
        assertThat(run("--how=stop", "--times=1")).as(out.toString()).isZero();
        assertThat(out.toString())
                .containsPattern("stop n\\d: \\d+ ms without a reply; [\\d,]+ commands succeeded")
                .containsPattern("median \\d+ ms, longest \\d+ ms of 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"back", "wake"})
    void bringsAFollowerBack(String how) {
        assertThat(run("--how=" + how, "--times=1", "--away=1"))
                .as(out.toString())
                .isZero();
        assertThat(out.toString())
                .containsPattern(how + " n\\d: ready after [\\d.]+ s, caught up after [\\d.]+ s; p99")
                .containsPattern("p99 of each second meanwhile: \\d");
    }

    @Test
    void refusesAnOutageThatItDoesNotKnow() {
        assertThat(run("--how=flood")).isEqualTo(2);
        assertThat(out.toString()).contains("--how is flood; it must be kill, stop, back or wake.");
    }

    private int run(String... options) {
        List<String> all = new ArrayList<>(List.of("--seconds=2", "--warm-up=1", "--heap=256m", "--dir=" + folder));
        all.addAll(List.of(options));
        return OutageBenchmark.run(new PrintWriter(out, true), new PrintWriter(out, true), all.toArray(String[]::new));
    }
}
