package io.murmuration.core.model.flow;

import static org.assertj.core.api.Assertions.assertThat;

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
        assertThat(shedder.missedTimeout(now)).isZero();
    }

    @Test
    void aLastingSlowdownIsAnOverload() {
        serve(3_000, 5 * MILLI, 15 * SECOND);
        serve(500, 25 * MILLI, 20 * SECOND);

        assertThat(shedder.refuses(4_000, 29 * SECOND, 30 * SECOND, now)).isTrue();
        assertThat(shedder.missedTimeout(now)).isEqualTo(30 * SECOND);
    }

    @Test
    void longTimeoutsLeaveTimeForTheCommandsOfOtherShards() {
        serve(100, 10 * MILLI, 50 * SECOND);
        assertThat(shedder.refuses(5_000, 59 * SECOND, 60 * SECOND, now)).isFalse();
        assertThat(shedder.refuses(6_000, 59 * SECOND, 60 * SECOND, now)).isTrue();

        assertThat(shedder.refuses(600, 59 * SECOND, 60 * SECOND, now)).isTrue();
        assertThat(shedder.refuses(300, 59 * SECOND, 60 * SECOND, now)).isFalse();
    }
}
