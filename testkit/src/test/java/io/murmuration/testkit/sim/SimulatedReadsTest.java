package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The checks of a read run inside a read function, whose failures a replica ignores. They must still end the run. */
final class SimulatedReadsTest {
    record Sum(int value) {}

    record Add(String key) implements Command<Void> {}

    record Get(String key) implements Query<Integer> {}

    private static final Workload READS = new Workload() {
        @Override
        public Command<?> next(RandomGenerator random, int caller) {
            return new Add("a");
        }

        @Override
        public Query<?> query(RandomGenerator random, int caller) {
            return new Get("a");
        }
    };

    @Test
    void anAnswerThatDoesNotFollowFromTheStateIsAViolation() {
        AtomicInteger answers = new AtomicInteger();
        StateMachine<?> sums = Entities.startingFrom(new Sum(0), Add.class, Add::key)
                .on(Add.class, (sum, add, meta) -> Applied.of(new Sum(sum.value() + 1)))
                .answering(Get.class, Get::key, (sum, get) -> answers.incrementAndGet())
                .build(Get.class);

        assertThatThrownBy(() -> SimulatedCluster.of(sums).faults().run(READS))
                .isInstanceOfSatisfying(
                        Violation.class, found -> assertThat(found.invariant()).isEqualTo("TRUE_READ"));
    }
}
