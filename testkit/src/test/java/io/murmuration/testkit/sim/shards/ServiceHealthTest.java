package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.status.NodeReport;
import io.murmuration.actor.status.ReplicaView;
import io.murmuration.actor.status.StopRule;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.availability.ManagementPort;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.node.Trace;
import java.io.StreamCorruptedException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Asks {@code /ready} and {@code ok-to-stop} about a service with a plain state, whose shards are mostly quiescent. */
final class ServiceHealthTest {
    private static final Duration T = Duration.ofMillis(500);

    private ServiceSimulation simulation;
    private SimEngine engine;
    private Operator operator;
    private List<SimProcess> nodes;

    record Sum(long value) {}

    record Add(String key) implements Command<Void> {}

    @Test
    void aShardThatStopsEverywhereLeavesAllNodesReady() {
        start(3, 2);

        stop(0, nodes.subList(0, 1));
        assertThat(ready()).as("the shard serves elsewhere").containsExactly("n2", "n3");
        stop(0, nodes.subList(1, 2));
        assertThat(ready()).as("it has no quorum").hasSize(3);
        stop(0, nodes.subList(2, 3));
        assertThat(ready()).hasSize(3);
        stop(1, nodes);
        assertThat(ready()).as("only the placement group is left").isEmpty();
    }

    @Test
    void aShardThatHaltsEverywhereLeavesAllNodesReadyAlsoAfterARestart() {
        start(3, 2);
        simulation.checker().rewrites(0, true);

        nodes.forEach(node -> node.node(0).failed(new ForkDetected(1, "A test.")));
        pass(6);
        assertThat(ready()).hasSize(3);

        nodes.forEach(operator::restart);
        pass(20);
        assertThat(nodes).allMatch(node -> node.node(0).halted() != null);
        assertThat(ready()).hasSize(3);
    }

    @Test
    void aStoppedReplicaKeepsItsNodeUnreadyWhileTheOtherVotersHaveNoLeader() {
        start(3, 2);
        stop(0, nodes.subList(0, 1));

        cutBothWays(nodes.get(1), nodes.get(2));

        assertThat(operator.leader(0)).isNull();
        assertThat(ready()).containsExactly("n2", "n3");
    }

    @Test
    void aRestartedNodeIsNotReadyUntilEachOfItsReplicasHasCaughtUp() {
        start(3, 3);
        SimProcess leader = simulation.processOf(operator.leader(0));
        SimProcess restarted = nodes.get(leader == nodes.get(0) ? 1 : 0);
        cutBothWays(leader, restarted);
        assertThat(ready()).hasSize(3);

        operator.restart(restarted);
        for (int poll = 0; poll < 4; poll++) {
            assertThat(ready()).doesNotContain(restarted.name());
        }

        assertThat(restarted.isUp()).isTrue();
        engine.network().calm();
        pass(10);
        assertThat(ready()).hasSize(3);
    }

    @Test
    void aLostQuorumLeavesItsLastMemberReady() {
        start(5, 5);

        nodes.subList(3, 5).forEach(node -> operator.stop(node, "a test"));
        pass(8);

        assertThat(IntStream.range(0, 5)).anyMatch(shard -> operator.leader(shard) == null);
        assertThat(ready()).containsExactly("n1", "n2", "n3");
    }

    @Test
    void aCutLinkCostsNoNodeItsReadinessUnlessItWasTheLast() {
        start(3, 3);

        cutBothWays(nodes.get(0), nodes.get(1));
        assertThat(ready()).hasSize(3);
        cutBothWays(nodes.get(0), nodes.get(2));
        assertThat(ready()).containsExactly("n2", "n3");
    }

    @Test
    void aNodeThatHearsItsLeadersButReachesNoNodeIsNotReady() {
        start(3, 1);

        nodes.subList(1, 3).forEach(other -> cut(nodes.get(0), other));
        ready();
        pass(10);

        assertThat(ready()).containsExactly("n2", "n3");
    }

    @Test
    void theLeaderMayNotStopWhileItsFollowersAreCutInOneDirection() {
        start(3, 1);
        SimProcess leader = simulation.processOf(operator.leader(0));
        List<SimProcess> others = nodes.stream().filter(node -> node != leader).toList();
        assertThat(reasons(leader)).isEmpty();
        var view = ((GatewayReplica<?>) leader.node(0).api()).view();
        pass(1);
        assertThat(view).as("the probes wake no shard").isCompletedWithValueMatching(ReplicaView::quiescent);

        cut(others.get(0), others.get(1));
        assertThat(reasons(leader)).containsExactly(StopRule.Reason.NOT_CONNECTED);
        assertThat(reasons(others.get(0))).isEmpty();

        engine.network().calm();
        assertThat(reasons(leader)).isEmpty();
    }

    private void start(int count, int shards) {
        ShardedGroup<?> service = ShardedGroup.of(
                "sums",
                StateMachine.startingFrom(new Sum(0))
                        .on(Add.class, (sum, add, meta) -> Applied.of(new Sum(sum.value() + 1)))
                        .covering(Add.class),
                Add.class,
                Add::key,
                ShardSettings.ofShards(shards));
        simulation = new ServiceSimulation(
                new ServiceRun(
                        service,
                        Map.of(),
                        null,
                        List.of(),
                        List.of(),
                        new Accounts(1),
                        null,
                        3,
                        count,
                        1,
                        0,
                        Set.of(),
                        T,
                        T),
                new Trace(null));
        engine = simulation.engine();
        operator = new Operator(simulation, engine.random("test"));
        nodes = simulation.nodes();
        engine.calm();
        nodes.forEach(SimProcess::start);
        assertThat(ready()).isEmpty();
        pass(40);
        assertThat(ready()).hasSize(count);
    }

    private void stop(int shard, List<SimProcess> targets) {
        targets.forEach(node -> node.node(shard).failed(new UncheckedIOException(new StreamCorruptedException())));
        pass(6);
    }

    private void cut(SimProcess from, SimProcess to) {
        engine.network().cut(from.first().number(), to.first().number(), StalledActors.FOR_EVER);
        pass(4);
    }

    private void cutBothWays(SimProcess one, SimProcess other) {
        cut(one, other);
        cut(other, one);
    }

    private List<String> ready() {
        Map<String, CompletableFuture<Boolean>> answers = new TreeMap<>();
        nodes.stream()
                .filter(SimProcess::isUp)
                .forEach(node -> answers.put(node.name(), port(node).ready()));
        pass(2);
        assertThat(answers.values()).allMatch(CompletableFuture::isDone);
        return answers.keySet().stream()
                .filter(name -> answers.get(name).join())
                .toList();
    }

    /** The reasons that concern the first shard. */
    private List<StopRule.Reason> reasons(SimProcess target) {
        List<Supplier<NodeReport>> reports =
                nodes.stream().map(node -> port(node).report(true)).toList();
        pass(4);
        var survey = new StopRule.Survey(reports.stream().map(Supplier::get).toList(), 0, 0, Map.of());
        return StopRule.blockers(target.name(), survey, Set.of()).stream()
                .filter(blocker -> simulation.service().groupName(0).equals(blocker.group()))
                .map(StopRule.Blocker::reason)
                .toList();
    }

    private ManagementPort port(SimProcess node) {
        return new ManagementPort(
                engine,
                new ServiceDeployment(simulation, operator),
                node.first().number());
    }

    private void pass(int timeouts) {
        engine.runFor(timeouts * T.toNanos());
    }
}
