package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service starts on n1 and grows to three nodes, while one of them fails at each moment in turn. */
@Tag("extended")
@Tag("cpu")
final class GrowthTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final int SHARDS = 4;
    private static final int MOMENTS = 16;

    private static final ShardedGroup<Count> SERVICE = ShardedGroup.of(
                    "counts",
                    StateMachine.startingFrom(new Count(0))
                            .on(Add.class, (count, add, meta) -> Applied.of(new Count(count.value() + 1)))
                            .covering(Add.class),
                    Add.class,
                    Add::key,
                    ShardSettings.ofShards(SHARDS))
            .startingOnOneNode();

    private ServiceSimulation simulation;
    private List<SimProcess> nodes;

    record Count(int value) {}

    record Add(String key) implements Command<Void> {}

    @Test
    void keepsEverythingOnTheFirstNodeUntilThereAreThree() {
        startOne(1);
        assertThat(placement().why()).isNull();
        nodes.get(1).start();
        pass(60);
        assertThat(voters()).containsOnly(List.of("n1"));
        assertThat(placement().why()).contains("Add a node");

        nodes.get(2).start();
        for (int round = 0; round < 30; round++) {
            assertThat(written(nodes.get(round % 3))).isEqualTo(SHARDS);
        }

        assertGrownWith(31);
    }

    @Test
    void noShardGrowsBeforeTheMap() {
        growUntil(0);
        SimProcess second = nodes.get(1);
        for (int step = 0; Operator.journal(second.node(PlacementMap.PLACEMENT)).group() == null; step++) {
            assertThat(step).isLessThan(10_000);
            assertThat(IntStream.range(0, SHARDS))
                    .allMatch(shard -> second.groups().replica(SERVICE.groupName(shard)) == null);
            simulation.engine().runFor(T.toNanos() / 100);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true"})
    void aNewNodeThatFailsStopsNoShard(int failing, boolean losesDisk) {
        for (int moment = 0; moment < MOMENTS; moment++) {
            growUntil(moment);
            nodes.get(failing).crash(0);
            if (losesDisk) {
                nodes.get(failing).host.wipe();
            }
            pass(10);
            assertThat(written(nodes.get(0))).as("moment %d", moment).isEqualTo(SHARDS);

            nodes.get(failing).start();

            assertGrownWith(2);
        }
    }

    @Test
    void theFirstNodeCreatesNothingAfterItHasLostItsDisk() {
        Set<Integer> survivors = new TreeSet<>();
        for (int moment = 0; moment < MOMENTS; moment++) {
            growUntil(moment);
            SimProcess first = nodes.get(0);
            first.crash(0);
            first.host.wipe();
            first.host.nodes().forEach(node -> node.configure(new SimNode.Startup(List.of("n1"), false, "")));
            first.start();
            pass(100);

            // A shard that had only one replica is lost, and must not start again.
            int serving = written(first);
            survivors.add(serving);
            assertThat(counts()).as("moment %d", moment).hasSize(serving).allMatch(count -> count == 2);
            if (serving == SHARDS) {
                assertGrownWith(2);
            }
        }
        assertThat(survivors).as("the moments span the growth").contains(0, SHARDS);
    }

    @Test
    void theFirstNodeAsksTheNodesThatItKnowsInTheDefaultMode() {
        assertRejoinsInTheDefaultMode(true);
    }

    @Test
    void theFirstNodeListensForOtherNodesInTheDefaultMode() {
        assertRejoinsInTheDefaultMode(false);
    }

    private void assertRejoinsInTheDefaultMode(boolean hasAddresses) {
        for (int seed = 0; seed < 8; seed++) {
            growUntil(seed);
            assertGrownWith(1);
            SimProcess first = nodes.get(0);
            first.crash(0);
            first.host.wipe();
            first.host.nodes().forEach(node -> node.configure(new SimNode.Startup(List.of("n1"), true, "")));
            if (!hasAddresses) {
                first.host.forgetAddresses();
            }
            pass(6 * seed);
            // Its connections take a while to come up.
            simulation.operator().cutOff(List.of(first), seed % 4 * T.toNanos());

            first.start();

            assertThat(written(nodes.get(1))).as("seed %d", seed).isEqualTo(SHARDS);
            assertGrownWith(2);
            assertThat(Operator.journal(first.node(PlacementMap.PLACEMENT)).group())
                    .isEqualTo(Operator.journal(nodes.get(1).node(PlacementMap.PLACEMENT))
                            .group());
        }
    }

    private void startOne(long seed) {
        // Only a run in which the service refills lost disks by itself will do.
        simulation = LongStream.iterate(1_000 * seed, next -> next + 1)
                .mapToObj(next -> new ServiceSimulation(
                        new ServiceRun(
                                SERVICE,
                                Map.of(),
                                null,
                                List.of(),
                                List.of(),
                                new Accounts(1),
                                null,
                                next,
                                3,
                                1,
                                0,
                                Set.of(),
                                T,
                                T),
                        new Trace(null)))
                .filter(candidate -> candidate.settings("").repairs())
                .findFirst()
                .orElseThrow();
        simulation.engine().calm();
        nodes = simulation.nodes();
        nodes.get(0).start();
        pass(26);
        assertThat(written(nodes.get(0))).isEqualTo(SHARDS);
    }

    private void growUntil(int moment) {
        startOne(moment);
        nodes.get(1).start();
        nodes.get(2).start();
        simulation.engine().runFor(moment * T.toNanos());
    }

    private void assertGrownWith(int count) {
        for (int waited = 0; waited < 100 && !isSettled(); waited++) {
            pass(10);
        }
        assertThat(placement().why()).isNull();
        assertThat(voters()).containsOnly(List.of("n1", "n2", "n3"));
        assertThat(counts()).hasSize(SHARDS).containsOnly(count);
    }

    private boolean isSettled() {
        Placement placement = placement();
        // A service that has not heard of the other nodes yet is balanced too.
        return placement != null
                && placement.balanced()
                && placement.shards().stream().allMatch(shard -> shard.voters().size() > 1);
    }

    private Placement placement() {
        var read = nodes.get(0).service().admin().placement(T.multipliedBy(2));
        pass(3);
        return read.exceptionally(failure -> null).toCompletableFuture().getNow(null);
    }

    private List<List<String>> voters() {
        Placement placement = placement();
        return Stream.concat(
                        placement.shards().stream().map(Placement.Shard::voters),
                        Stream.of(placement.placementVoters()))
                .toList();
    }

    /** Those of the shards that have a leader. */
    private List<Integer> counts() {
        return IntStream.range(0, SHARDS)
                .mapToObj(simulation.operator()::leader)
                .filter(Objects::nonNull)
                .map(leader -> ((Count) ServiceRecovery.stateOf(leader).content()).value())
                .toList();
    }

    /** Adds one in each shard, and returns how many have acknowledged it. */
    private int written(SimProcess through) {
        var replies = IntStream.range(0, SHARDS)
                .mapToObj(shard -> through.service()
                        .ask(
                                new TracedService.Asked(simulation.engine().now() + shard, shard, addTo(shard)),
                                T.multipliedBy(10))
                        .toCompletableFuture())
                .toList();
        while (!replies.stream().allMatch(CompletableFuture::isDone)) {
            pass(1);
        }
        return (int) replies.stream()
                .filter(reply -> !reply.isCompletedExceptionally())
                .count();
    }

    private static Add addTo(int shard) {
        return Stream.iterate(0, number -> number + 1)
                .map(number -> new Add("k" + number))
                .filter(each -> SERVICE.shardOf(each) == shard)
                .findFirst()
                .orElseThrow();
    }

    private void pass(int timeouts) {
        simulation.engine().runFor(timeouts * T.toNanos());
    }
}
