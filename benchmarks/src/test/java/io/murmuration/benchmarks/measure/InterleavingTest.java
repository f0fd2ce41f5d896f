package io.murmuration.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.measure.Pairs.Sample;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InterleavingTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void aWindowSumsItsSlicesWhicheverSideBegins() throws Exception {
        StringBuilder order = new StringBuilder();

        Interleaving windows = Interleaving.measure(2, 2, () -> slice(order, 's', 10), () -> slice(order, 'b', 30));

        assertThat(order).hasToString("sbsbbsbs");
        assertThat(windows.side()).extracting(Sample::commands).containsExactly(20L, 20L);
        assertThat(windows.base()).extracting(Sample::commands).containsExactly(60L, 60L);
    }

    @Test
    void workThatRemainsAtTheEndLowersTheMedian() {
        Sample window = new Sample(100, SECOND, SECOND, 0);
        List<Sample> three = List.of(window, window, window);
        StringWriter out = new StringWriter();

        new Interleaving(three, three)
                .charging(new Sample(0, 3 * SECOND, 0, 0), new Sample(0, 0, 0, 0))
                .print(new PrintWriter(out, true));

        assertThat(out.toString())
                .containsPattern("commands per second +50 against +100, ratio of medians 0.500")
                .contains("ratio of the overall rates 0.500");
    }

    private static Sample slice(StringBuilder order, char side, long commands) {
        order.append(side);
        return new Sample(commands, SECOND, SECOND, 0);
    }
}
