package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.Peak.Call;
import io.murmuration.benchmarks.Peak.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PeakTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void rateCountsOnlyTheAnswersThatArriveInTheSecondHalf() {
        Peak peak = Peak.of(
                List.of(
                        new Call(0, SECOND, Outcome.ANSWERED),
                        new Call(SECOND, 3 * SECOND, Outcome.ANSWERED),
                        new Call(2 * SECOND, 3 * SECOND, Outcome.UNKNOWN),
                        new Call(3 * SECOND, 6 * SECOND, Outcome.ANSWERED)),
                1,
                4 * SECOND);

        assertThat(peak)
                .isEqualTo(new Peak(1, 0.5, Map.of(Outcome.ANSWERED, 0.75, Outcome.UNKNOWN, 0.25), 2_000, 3_000));
    }
}
