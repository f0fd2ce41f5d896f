package io.murmuration.benchmarks.ladder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class FeedBenchmarkIT {
    @Test
    void printsEachComparison() {
        StringWriter out = new StringWriter();
        int code = FeedBenchmark.run(
                new PrintWriter(out, true), "--entities=1000", "--warm-up=0", "--repeat=1", "--window=500");
        assertThat(code).as(out.toString()).isZero();
        assertThat(out.toString())
                .containsSubsequence(
                        "Writes with one event", "Events that a follower reads", "on the leader", "on a follower");
    }
}
