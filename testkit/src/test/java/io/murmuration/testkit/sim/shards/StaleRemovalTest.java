package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.MembersView;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.routing.GroupSlot;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The placement asks for the removal of a member on the basis of a report that may be out of date. */
final class StaleRemovalTest {
    private static final Duration T = Duration.ofMillis(500);

    private final Accounts bank = new Accounts(1);
    private final ServiceSimulation simulation = new ServiceSimulation(
            new ServiceRun(
                    bank.service(), Map.of(), null, List.of(), List.of(), bank, null, 3, 3, 1, 0, Set.of(), T, T),
            new Trace(null));

    private GroupSlot slotOfThreeVoters() {
        simulation.nodes().forEach(SimProcess::start);
        simulation.engine().runFor(30 * T.toNanos());
        SimProcess process = simulation.process("n1");
        var group = Group.of(bank.service().placementGroup(), PlacementMachine.MACHINE);
        return new GroupSlot(process.groups(), () -> group, group.name(), List::of, process.scheduler());
    }

    @Test
    void neverRemovesAVoterThatItDoesNotName() {
        var stale = slotOfThreeVoters().retainMembers(List.of("n1"), "n2", T.multipliedBy(20));
        simulation.engine().runFor(10 * T.toNanos());

        assertThat(stale)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("The voters have changed to n1, n2, n3.");
    }

    @Test
    void neverAddsAVoter() {
        GroupSlot slot = slotOfThreeVoters();

        var current = slot.retainMembers(List.of("n1", "n2"), "n3", T.multipliedBy(20));
        var stale = current.thenCompose(removed -> slot.retainMembers(List.of("n1", "n3"), "n2", T.multipliedBy(20)));
        simulation.engine().runFor(10 * T.toNanos());

        assertThat(current).isCompletedWithValue(new MembersView(List.of("n1", "n2"), List.of(), List.of()));
        assertThat(stale)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("The voters have changed to n1, n2.");
    }
}
