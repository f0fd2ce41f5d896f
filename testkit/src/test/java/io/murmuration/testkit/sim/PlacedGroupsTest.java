package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.scenario.Registers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Runs with all faults never place their group, so these runs ask for it. */
final class PlacedGroupsTest {
    private static final int SEEDS = 10;

    @Test
    void nodesThatOnlyJoinAreAddedAndRemovedDespiteWrongContacts() {
        AtomicInteger invitations = new AtomicInteger();
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimulatedCluster.of(Registers.machine())
                    .withoutEncoding()
                    .seed(seed)
                    .nodes(5)
                    .groups(1)
                    .electionTimeout(Duration.ofMillis(100))
                    .lasting(Duration.ofSeconds(4))
                    .faults(Fault.PLACED, Fault.CHANGE_MEMBERS, Fault.CRASH, Fault.CUT)
                    .trace(line -> invitations.addAndGet(line.contains("Invited") ? 1 : 0))
                    .run(Registers::next);
        }

        assertThat(invitations).hasPositiveValue();
    }
}
