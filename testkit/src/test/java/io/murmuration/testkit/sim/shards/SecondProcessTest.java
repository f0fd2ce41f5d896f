package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A second process starts with an empty disk under the name of an initial member, which still runs. */
final class SecondProcessTest {
    private static final Duration T = Duration.ofMillis(500);

    private final Accounts bank = new Accounts(1);
    private final ServiceSimulation simulation = new ServiceSimulation(
            new ServiceRun(
                    bank.service(), Map.of(), null, List.of(), List.of(), bank, null, 3, 3, 1, 0, Set.of(), T, T),
            new Trace(null));
    private final SimProcess second = simulation.twin();
    private final SimProcess first = simulation.process(second.name());
    private final SimNode replica = second.node(PlacementMap.PLACEMENT);

    SecondProcessTest() {
        simulation.nodes().forEach(SimProcess::start);
        pass(30);
        second.start();
        pass(4);
    }

    private void pass(int timeouts) {
        simulation.engine().runUntil(simulation.engine().now() + timeouts * T.toNanos());
    }

    @Test
    void isNotAddedToThePlacementGroupWhileTheFirstIsBrieflyDown() {
        SimProcess other = simulation.nodes().stream()
                .filter(each -> each != first)
                .findFirst()
                .orElseThrow();
        var admin = other.groups().replica(replica.group().name()).admin();

        first.crash(0);
        var added = admin.members()
                .remove(first.name())
                .thenCompose(removed -> admin.members().add(first.name()));
        pass(7);

        assertThat(Operator.journal(replica).group()).isNull();
        assertThat(added).isNotDone();
    }

    @Test
    void doesNotStartItsPlacementReplicaAgainInEachRound() {
        long instance = replica.instanceOf(ActorKind.STORE);

        pass(10);

        assertThat(replica.instanceOf(ActorKind.STORE)).isEqualTo(instance);
    }

    @Test
    void joinsThePlacementGroupOnceTheFirstStaysDown() {
        assertThat(simulation.settings("").repairs())
                .as("the seed replaces lost disks automatically")
                .isTrue();
        first.crash(0);

        pass(100);

        assertThat(replica.groupId())
                .isNotNull()
                .isEqualTo(Operator.journal(first.node(PlacementMap.PLACEMENT)).group());
    }
}
