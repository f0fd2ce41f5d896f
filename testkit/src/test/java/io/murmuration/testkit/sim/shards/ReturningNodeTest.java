package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node of a service restarts, and needs much longer to catch up in two shards than in the other four. */
final class ReturningNodeTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final int SHARDS = 6;
    private static final int MISSED = 5_000;
    private static final int AT_ONCE = 50;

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

    record Count(int value) {}

    record Add(String key) implements Command<Void> {}

    @Test
    void leadsNoShardUntilItHasCaughtUpInAll() {
        // The balancer tries to move each node's first shard, which is a fast one.
        catchUpIn(() -> List.of(ledBy(nodes.get(0)).get(2), ledBy(nodes.get(1)).get(2)));
    }

    @Test
    void leadsNoShardWhileItCatchesUpUnderOnlyOneOfTheLeaders() {
        catchUpIn(() -> ledBy(nodes.get(1)).subList(1, 3));
    }

    private void catchUpIn(Supplier<List<Integer>> slowShards) {
        simulation.engine().calm();
        simulation.profile().limits = NodeLimits.WIDE; // No snapshot shortens the catch-up.
        nodes.forEach(node -> node.release = TracedService.of(SERVICE, SERVICE.machine(), Map.of()));
        nodes.forEach(SimProcess::start);
        pass(30);
        SimProcess returning = nodes.get(2);
        returning.crash(0);
        pass(30);
        List<Integer> slow = slowShards.get();
        slow.forEach(this::write);
        slow.forEach(shard -> simulation.groups().get(shard + 1).setWorkNanos(T.toNanos() / 250));

        returning.start();
        int timeouts = 0;
        for (; slow.stream().allMatch(shard -> lags(returning, shard)); timeouts++) {
            assertThat(ledBy(returning)).as("after %d timeouts", timeouts).isEmpty();
            assertThat(timeouts).isLessThan(100);
            pass(1);
        }
        assertThat(timeouts).as("the length of the catch-up").isGreaterThan(15);

        pass(60);
        assertThat(ledBy(returning)).hasSize(SHARDS / nodes.size());
    }

    private static boolean lags(SimProcess node, int shard) {
        var machine = node.node(shard).machine();
        return machine == null || machine.applied().index() < MISSED;
    }

    private void write(int shard) {
        Add add = Stream.iterate(0, number -> number + 1)
                .map(number -> new Add("k" + number))
                .filter(each -> SERVICE.shardOf(each) == shard)
                .findFirst()
                .orElseThrow();
        for (int sent = 0; sent < MISSED; sent += AT_ONCE) {
            var asked = new TracedService.Asked(simulation.engine().now(), shard, add);
            var replies = Stream.generate(() -> nodes.get(0).service().ask(asked))
                    .limit(AT_ONCE)
                    .toList();
            simulation.engine().runFor(T.toNanos() / 5);
            assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompleted());
        }
    }

    private static List<Integer> ledBy(SimProcess node) {
        return IntStream.range(0, SHARDS)
                .filter(shard -> node.node(shard).leads())
                .boxed()
                .toList();
    }

    private void pass(int timeouts) {
        simulation.engine().runFor(timeouts * T.toNanos());
    }
}
