package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.client.DeadlineQueue.Alarm;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadlineQueueTest {
    /** The clock overflows during the test. */
    private static final long BEGIN = Long.MAX_VALUE - 5_000;

    private record Time(long at, long number) {}

    /** The parameter is the percentage of callers whose timeout differs from the rest. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 30, 100})
    void ordersDeadlinesLikeATreeMapModel(int strange) {
        long seed = 7L + strange;
        Random random = new Random(seed);
        DeadlineQueue<Time> deadlines = new DeadlineQueue<>();
        TreeMap<Time, Alarm<Time>> expected = new TreeMap<>(
                Comparator.comparingLong((Time time) -> time.at() - BEGIN).thenComparingLong(Time::number));

        for (int step = 0; step < 20_000; step++) {
            int dice = random.nextInt(100);
            if (dice < 50) {
                int timeout = random.nextInt(100) < strange ? random.nextInt(2_000) : 1_000;
                Time time = new Time(BEGIN + step / 4 + timeout, step);
                expected.put(time, deadlines.set(time.at(), time.number(), time));
            } else if (dice < 75 && !expected.isEmpty()) {
                deadlines.cancel(expected.pollFirstEntry().getValue());
            } else if (dice < 99 && !expected.isEmpty()) {
                List<Time> all = new ArrayList<>(expected.keySet());
                deadlines.cancel(expected.remove(all.get(random.nextInt(all.size()))));
            } else if (dice == 99 && random.nextInt(10) == 0) {
                deadlines.clear();
                expected.clear();
            }

            assertThat(deadlines.isEmpty()).as("seed %d, step %d", seed, step).isEqualTo(expected.isEmpty());
            assertThat(deadlines.first())
                    .as("seed %d, step %d", seed, step)
                    .isEqualTo(expected.isEmpty() ? null : expected.firstKey());
            assertThat(deadlines.at())
                    .as("seed %d, step %d", seed, step)
                    .isEqualTo(
                            expected.isEmpty()
                                    ? Deadline.NEVER
                                    : expected.firstKey().at());
        }
    }
}
