package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The Machines of one node of a service stall for 6 T whenever they lead, and are healthy as followers. */
final class SlowNodeTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final int SHARDS = 6;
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
    private final SimProcess slow = nodes.get(2);

    record Count(int value) {}

    record Add(String key) implements Command<Void> {}

    @Test
    void itIsTriedEverMoreRarelyAndGetsItsShareBackAfterItsRecovery() {
        start();

        int trials = 0;
        for (int timeouts = 0; timeouts < 180; timeouts++) {
            if (!led().isEmpty()) {
                stallLeaders();
                timeouts += 8;
                trials++;
            }
            pass(1);
        }

        assertThat(trials).isEqualTo(2);
        pass(60);
        assertThat(led()).hasSize(SHARDS / nodes.size());
    }

    @Test
    void thePlacementNamesItUntilItRestarts() {
        start();
        stallLeaders();
        pass(5);
        assertThat(unfit()).containsExactly(false, false, true);

        slow.crash(0);
        slow.start();
        pass(25);

        assertThat(unfit()).containsOnly(false);
        assertThat(led()).isNotEmpty();
    }

    private void start() {
        simulation.engine().calm();
        nodes.forEach(node -> node.release = TracedService.of(SERVICE, SERVICE.machine(), Map.of()));
        nodes.forEach(SimProcess::start);
        pass(30);
    }

    private void stallLeaders() {
        long now = simulation.engine().now();
        for (int shard : led()) {
            simulation.engine().stalled().begin(slow.node(shard), ActorKind.MACHINE, now, now + 6 * T.toNanos());
            Add add = IntStream.range(0, 1_000)
                    .mapToObj(number -> new Add("k" + number))
                    .filter(each -> SERVICE.shardOf(each) == shard)
                    .findFirst()
                    .orElseThrow();
            var _ = nodes.get(0).service().ask(new TracedService.Asked(now, shard, add));
        }
        pass(8);
        assertThat(led()).isEmpty();
    }

    private List<Boolean> unfit() {
        var placement = nodes.get(0).service().admin().placement(T).toCompletableFuture();
        pass(1);
        assertThat(placement).isCompleted();
        return placement.join().nodes().stream()
                .map(Placement.Node::unfitToLead)
                .toList();
    }

    private List<Integer> led() {
        return IntStream.range(0, SHARDS)
                .filter(shard -> slow.node(shard).leads())
                .boxed()
                .toList();
    }

    private void pass(int timeouts) {
        simulation.engine().runFor(timeouts * T.toNanos());
    }
}
