package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FoldCostTest {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000 * MICRO;
    private static final long SECOND = 1_000 * MILLI;

    private final FoldCost cost = new FoldCost(500 * MILLI);
    private long index;
    private long now;

    /** Applies 20 entries a second, and returns the last report, or 0 if there was none. */
    private long fold(int seconds, long nanosEach, boolean refuses) {
        long reported = 0;
        for (int entry = 0; entry < 20 * seconds; entry++) {
            now += 50 * MILLI;
            long interval = cost.applied(++index, nanosEach, refuses ? 0 : -1, now);
            reported = interval > 0 ? interval : reported;
        }
        return reported;
    }

    @Test
    void slowFoldsAreReportedAfterTwentyElectionTimeoutsOfRefusals() {
        fold(5, MILLI, false);
        assertThat(fold(30, 40 * MILLI, false)).isZero();
        assertThat(fold(10, 40 * MILLI, true)).isZero();
        assertThat(fold(1, 40 * MILLI, true)).isEqualTo(50 * MILLI);
    }

    @Test
    void cheapFoldsThatWaitForTheCpuAreNotSlow() {
        fold(5, 10 * MICRO, false);
        assertThat(fold(60, 900 * MICRO, true)).isZero();
    }

    @Test
    void workThatHasLongBeenCostlyIsTheUsual() {
        fold(5, MILLI, false);
        fold(300, 40 * MILLI, false);
        assertThat(fold(60, 40 * MILLI, true)).isZero();
    }

    @Test
    void twoSlowdownsWithAPauseBetweenThemDoNotAddUp() {
        fold(5, MILLI, false);
        fold(8, 40 * MILLI, true);
        now += 60 * SECOND;
        assertThat(fold(8, 40 * MILLI, true)).isZero();
    }
}
