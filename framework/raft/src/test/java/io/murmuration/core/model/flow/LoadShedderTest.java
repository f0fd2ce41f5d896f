package io.murmuration.core.model.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LoadShedderTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final LoadShedder shedder = new LoadShedder(500 * MILLI);
    private long now = -3 * SECOND;

    private void serve(int count, long every, long waited) {
        for (int i = 0; i < count; i++) {
            now += every;
            shedder.served(1, waited, now);
        }
    }

    @Test
    void idleTimeIsNotTakenForTheCostOfARequest() {
        serve(100, 10 * SECOND, 5 * MILLI);

        assertThat(shedder.interval(now)).isEqualTo(5 * MILLI);
    }

    @Test
    void aShortSlowdownDoesNotEndABurst() {
        serve(3_000, 5 * MILLI, 15 * SECOND);
        serve(40, 25 * MILLI, 16 * SECOND);

        assertThat(shedder.refuses(3_200, 29 * SECOND, 30 * SECOND, now)).isFalse();
    }

    @Test
    void aLastingSlowdownIsAnOverload() {
        serve(3_000, 5 * MILLI, 15 * SECOND);
        serve(500, 25 * MILLI, 20 * SECOND);

        assertThat(shedder.refuses(4_000, 29 * SECOND, 30 * SECOND, now)).isTrue();
    }

    /** Refuses as many requests as it serves, and returns the longest queue that admits one with 9 s to wait. */
    private int overload(int seconds, long timeout) {
        for (int i = 0; i < 100 * seconds; i++) {
            serve(1, 10 * MILLI, 9 * SECOND);
            assertThat(shedder.refuses(5_000, timeout * 9 / 10, timeout, now)).isTrue();
        }
        int ahead = 1;
        while (!shedder.refuses(ahead + 1, 9 * SECOND, 10 * SECOND, now)) {
            ahead++;
        }
        return ahead;
    }

    @BeforeEach
    void runForAWhile() {
        serve(100, 10 * MILLI, 9 * SECOND);
    }

    @Test
    void theQueueShortensGraduallyOnceATimeoutOfWorkWasRefused() {
        assertThat(overload(9, 10 * SECOND)).isEqualTo(900);
        assertThat(overload(5, 10 * SECOND)).isBetween(695, 705);
        assertThat(overload(60, 10 * SECOND)).isEqualTo(125);
    }

    @Test
    void oneHugeBurstShortensNothing() {
        for (int i = 0; i < 100_000; i++) {
            shedder.refused(10 * SECOND, now);
        }
        assertThat(overload(1, 10 * SECOND)).isEqualTo(900);
    }

    @Test
    void anEmptyQueueEndsAnOverload() {
        overload(60, 10 * SECOND);
        serve(1, 10 * MILLI, 5 * MILLI);
        serve(100, 10 * MILLI, 9 * SECOND);
        assertThat(overload(0, 10 * SECOND)).isEqualTo(900);
    }

    @Test
    void aTimeoutWithoutRefusalsEndsAnOverload() {
        overload(60, 10 * SECOND);
        serve(1_000, 10 * MILLI, 9 * SECOND);
        assertThat(overload(0, 10 * SECOND)).isEqualTo(900);
    }

    @Test
    void impatientCallersDoNotShortenTheQueueOfPatientOnes() {
        assertThat(overload(600, 2 * SECOND)).isEqualTo(900);
    }

    @Test
    void aRetryIsAdvisedWhenTheQueueMayFitItsTimeout() {
        assertThat(shedder.retryAfter(2 * SECOND, now)).hasSeconds(7);
        assertThat(shedder.retryAfter(10 * SECOND, now)).hasMillis(500);
    }
}
