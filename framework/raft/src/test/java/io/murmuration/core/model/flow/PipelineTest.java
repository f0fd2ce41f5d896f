package io.murmuration.core.model.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PipelineTest {
    private static final long MILLI = 1_000_000;

    private final Pipeline pipeline = new Pipeline();
    private long now = Long.MAX_VALUE - 30 * MILLI;
    private long number;

    private void roundTrips(int count, long nanos) {
        for (int i = 0; i < count; i++) {
            pipeline.sent(++number, now);
            now += nanos;
            pipeline.answered(number, now);
        }
    }

    /** How many batches leave while requests arrive all the time, and no answers do. */
    private int admittedWithin(long nanos) {
        int admitted = 0;
        for (long end = now + nanos; end - now > 0; now += MILLI / 100) {
            if (pipeline.admits(now)) {
                pipeline.sent(++number, now);
                admitted++;
            }
        }
        pipeline.answered(number, now);
        return admitted;
    }

    @Test
    void admitsOneBatchAtATimeToAnUnknownOrNearPeer() {
        assertThat(admittedWithin(MILLI * 9 / 10)).isEqualTo(1);
        assertThat(admittedWithin(MILLI * 9 / 10)).isEqualTo(1);
    }

    @Test
    void spacesBatchesByTheirTimeInQueues() {
        roundTrips(1, 20 * MILLI);
        assertThat(admittedWithin(20 * MILLI)).isEqualTo(31);

        roundTrips(50, 25 * MILLI);
        assertThat(admittedWithin(22 * MILLI)).isEqualTo(7);
    }

    @Test
    void admitsOneBatchAtATimeUnderLoad() {
        roundTrips(1, 2 * MILLI);
        roundTrips(20, 5 * MILLI);

        assertThat(admittedWithin(5 * MILLI)).isEqualTo(1);
    }

    @Test
    void admitsNothingWhileAnAnswerIsOverdue() {
        roundTrips(1, 20 * MILLI);
        pipeline.sent(++number, now);

        assertThat(pipeline.admits(now + 40 * MILLI)).isTrue();
        assertThat(pipeline.admits(now + 41 * MILLI)).isFalse();
    }

    @Test
    void staysBoundedWithoutAnswers() {
        roundTrips(1, 20 * MILLI);
        assertThat(admittedWithin(1_000 * MILLI)).isEqualTo(Pipeline.DEPTH_MAX);

        for (int i = 0; i < 100; i++) {
            pipeline.sent(++number, now);
        }
        assertThat(pipeline.size()).isEqualTo(Pipeline.DEPTH_MAX);
    }
}
