package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.scenario.Registers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Few runs with all faults have a restore or a recovery, so these runs ask for one. */
@Tag("extended")
@Tag("cpu")
final class SuccessorIncidentsTest {
    private static final int SEEDS = 30;

    @ParameterizedTest
    @CsvSource({"RESTORE_BACKUP, incident: a backup is restored", "LOST_MAJORITY, incident: the majority is lost"})
    void aNewGroupContinuesTheOldOne(Fault incident, String beginning) {
        AtomicInteger incidents = new AtomicInteger();
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimulatedCluster.of(Registers.machine())
                    .withoutEncoding()
                    .seed(seed)
                    .nodes(seed % 2 == 0 ? 3 : 5)
                    .groups(1)
                    .lasting(Duration.ofSeconds(1))
                    .faults(incident, Fault.LOSS, Fault.DELAY, Fault.DOUBLE)
                    .trace(line -> incidents.addAndGet(line.contains(beginning) ? 1 : 0))
                    .run(Registers::next);
        }

        assertThat(incidents).hasValueGreaterThan(SEEDS / 2);
    }
}
