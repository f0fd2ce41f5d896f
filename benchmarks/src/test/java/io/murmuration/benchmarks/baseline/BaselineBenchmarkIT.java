package io.murmuration.benchmarks.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("parallel")
final class BaselineBenchmarkIT {
    @Test
    void comparesEachCoreWithThatOfACheckout() {
        StringWriter out = new StringWriter();

        assertThat(BaselineBenchmark.run(new PrintWriter(out, true), "..", "--cores", "--repeat", "1"))
                .isZero();

        assertThat(out.toString()).contains("LeaderBenchmark", "FollowerBenchmark", "FoldBenchmark");
    }
}
