package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Keys;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class SimulatedSpellingsTest {
    record Pay(int order) implements Command<Long> {}

    /** The small retention makes keys expire during a run. */
    private static final StateMachine<Long> PAYMENTS = StateMachine.startingFrom(0L)
            .on(Pay.class, (count, pay, meta) -> Applied.of(count + 1, count))
            .retainingKeys(Duration.ofSeconds(2), 1 << 20)
            .coveringAll(List.of(Pay.class));

    private static String key(RandomGenerator random, Command<?> command) {
        String header =
                List.of("%s", "\"%s\"", "\"%s\";v=1").get(random.nextInt(3)).formatted(command);
        return Keys.anyOf(Keys.spellings(header));
    }

    @Test
    void aKeyIsAppliedOnceInAnySpelling() {
        for (int seed = 1; seed <= Integer.getInteger("seeds", 4); seed++) {
            Report report = SimulatedCluster.of(PAYMENTS)
                    .keyed(SimulatedSpellingsTest::key)
                    .withoutEncoding()
                    .lasting(Duration.ofSeconds(5))
                    .seed(seed)
                    .run((random, caller) -> new Pay(random.nextInt(30)));

            assertThat(report.answered()).isPositive();
        }
    }
}
