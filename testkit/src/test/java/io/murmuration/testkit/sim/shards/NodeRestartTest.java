package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where the leaderships of a service's node go when it stops, and how they come back. */
final class NodeRestartTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final int SHARDS = 24;
    private static final int SHARE = SHARDS / 3;

    private static final ShardedGroup<Count> SERVICE = ShardedGroup.of(
            "counts",
            StateMachine.startingFrom(new Count(0))
                    .on(Add.class, (count, add, meta) -> Applied.of(new Count(count.value() + 1)))
                    .covering(Add.class),
            Add.class,
            Add::key,
            ShardSettings.ofShards(SHARDS));

    private final ServiceSimulation simulation = new ServiceSimulation(
            new ServiceRun(
                    SERVICE, Map.of(), null, List.of(), List.of(), new Accounts(1), null, 3, 3, 1, 0, Set.of(), T, T),
            new Trace(null));
    private final List<SimProcess> nodes = simulation.nodes();
    private final List<SimProcess> survivors = nodes.subList(0, 2);
    private final SimProcess restarting = nodes.get(2);

    record Count(int value) {}

    record Add(String key) implements Command<Void> {}

    @BeforeEach
    void start() {
        simulation.engine().calm();
        nodes.forEach(node -> node.release = TracedService.of(SERVICE, SERVICE.machine(), Map.of()));
        nodes.forEach(SimProcess::start);
        pass(T.multipliedBy(40));
        assertThat(nodes).extracting(NodeRestartTest::leaderships).containsOnly(SHARE);
    }

    @Test
    void bothSurvivorsTakeShardsOfACrashedNode() {
        restarting.crash(0);
        survivors.stream()
                .flatMap(survivor -> survivor.host.nodes().stream())
                .forEach(replica -> replica.post(
                        ActorKind.HEARTBEATS, ActorKind.ELECTION, new ElectionMessage.Gone(restarting.name())));

        requireSpreadByTheFirstElections();
    }

    @Test
    void bothSurvivorsTakeShardsOfANodeThatShutsDown() {
        var _ = restarting.stopService();

        requireSpreadByTheFirstElections();
    }

    private void requireSpreadByTheFirstElections() {
        for (int steps = 0;
                survivors.stream().mapToInt(NodeRestartTest::leaderships).sum() < SHARDS;
                steps++) {
            assertThat(steps).as("hundredths of an election timeout").isLessThan(50);
            pass(T.dividedBy(100));
        }
        assertThat(survivors)
                .extracting(NodeRestartTest::leaderships)
                .allSatisfy(led -> assertThat(led).isGreaterThan(SHARE + 1));
    }

    @Test
    void aNodeThatReturnsGetsItsShardsOneAtATime() {
        restarting.crash(0);
        pass(T.multipliedBy(30));
        restarting.start();

        List<Integer> arrivals = new ArrayList<>();
        for (int millis = 0; arrivals.size() < SHARE; millis += 5) {
            assertThat(millis).isLessThan(30_000);
            pass(Duration.ofMillis(5));
            while (arrivals.size() < leaderships(restarting)) {
                arrivals.add(millis);
            }
        }

        assertThat(IntStream.range(1, SHARE).map(next -> arrivals.get(next) - arrivals.get(next - 1)))
                .as("the gaps between %s ms", arrivals)
                .allSatisfy(gap -> assertThat(gap).isGreaterThanOrEqualTo(50));
    }

    private static int leaderships(SimProcess node) {
        return (int) IntStream.range(0, SHARDS)
                .filter(shard -> node.node(shard).leads())
                .count();
    }

    private void pass(Duration time) {
        simulation.engine().runFor(time.toNanos());
    }
}
