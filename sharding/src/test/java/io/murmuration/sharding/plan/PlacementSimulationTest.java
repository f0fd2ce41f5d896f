package io.murmuration.sharding.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.sharding.plan.NodeInfo.Availability;
import io.murmuration.sharding.plan.SimulatedCluster.Group;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded runs of the placement rules. {@code -Dplan.seeds=N} runs more small clusters. */
class PlacementSimulationTest {
    private static final int SEEDS = Integer.getInteger("plan.seeds", 200);

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void tenThousandShardsOnTwoHundredNodesConvergeAfterLosingAZone(int zones) {
        SimulatedCluster cluster = new SimulatedCluster(
                new Random(zones),
                10_000,
                3,
                IntStream.range(0, 200).mapToObj(i -> "z" + i % zones).toList());
        assertThat(cluster.plan()).isEqualTo(new Plan(List.of(), null));
        cluster.limits = new Limits(400, 4, 400);
        cluster.ends = 0.8;
        cluster.fails = 0.02;
        List<String> lost = cluster.up().stream()
                .filter(node -> cluster.node(node).zone().equals("z0"))
                .toList();
        long minimum = lost.stream().mapToLong(cluster::replicas).sum();
        lost.forEach(node -> cluster.set(node, Availability.DEAD));

        assertThat(cluster.settle(500)).isNull();

        System.out.printf(
                "Lost 1 of %d zones (seed %1$d): %d replica moves (minimum %d) and %d transfers in %d rounds%n",
                zones, cluster.replicaMoves, minimum, cluster.leaderMoves, cluster.rounds);
        Map<String, Integer> replicas = new HashMap<>();
        Map<String, Integer> leaders = new HashMap<>();
        for (Group group : cluster.groups) {
            assertThat(group.voters).hasSize(3);
            assertThat(group.voters.stream()
                            .map(v -> cluster.node(v).zone())
                            .distinct()
                            .count())
                    .isEqualTo(Math.min(3, zones - 1));
            group.voters.forEach(voter -> replicas.merge(voter, 1, Integer::sum));
            leaders.merge(String.valueOf(group.leader), 1, Integer::sum);
        }
        for (Map<String, Integer> counts : List.of(replicas, leaders)) {
            assertThat(counts.keySet()).containsExactlyInAnyOrderElementsOf(cluster.up());
            assertThat(Collections.max(counts.values()) - Collections.min(counts.values()))
                    .isLessThanOrEqualTo(1);
        }
        assertThat((long) cluster.replicaMoves).isBetween(minimum, minimum * 101 / 100);
    }

    @Test
    void smallClustersStartOptimalAndEndOptimalAfterChurn() {
        forEachSeed(random -> {
            SimulatedCluster cluster = smallCluster(random);
            assertThat(cluster.plan()).isEqualTo(new Plan(List.of(), null));
            PlacementOracle.assertOptimal(cluster);
            cluster.ends = 0.5;
            cluster.fails = 0.3;
            for (int i = 0; i < 30; i++) {
                disturb(cluster, random);
                cluster.round();
            }
            cluster.settle(2_000); // Also with shards that cannot be healed.
            heal(cluster, random);
            assertThat(cluster.settle(2_000)).isNull();
            PlacementOracle.assertOptimal(cluster);
        });
    }

    @Test
    void arbitraryPlacementsBecomeOptimal() {
        forEachSeed(random -> {
            SimulatedCluster cluster = smallCluster(random);
            cluster.groups.forEach(group -> scramble(cluster, group, random));
            assertThat(cluster.settle(500)).isNull();
            PlacementOracle.assertOptimal(cluster);
        });
    }

    @Test
    void joiningNodesTakeTheirShareWithFewMoves() {
        long[] movesAndMinimum = new long[2];
        forEachSeed(random -> {
            int factor = 1 + random.nextInt(3);
            int zones = random.nextInt(5);
            List<String> initial = Stream.generate(() -> zone(random, zones))
                    .limit(factor + random.nextInt(8))
                    .toList();
            SimulatedCluster cluster = new SimulatedCluster(random, 1 + random.nextInt(60), factor, initial);
            cluster.ends = 0.6;
            List<String> joined = Stream.generate(() -> cluster.join(zone(random, zones)))
                    .limit(1 + random.nextInt(3))
                    .toList();
            assertThat(cluster.settle(2_000)).isNull();
            long share = joined.stream().mapToLong(cluster::replicas).sum();
            if (zones == 0) {
                assertThat(cluster.replicaMoves).isEqualTo(share);
            }
            movesAndMinimum[0] += cluster.replicaMoves;
            movesAndMinimum[1] += share;
        });
        System.out.printf("Joins: %d replica moves (minimum %d)%n", movesAndMinimum[0], movesAndMinimum[1]);
        assertThat(movesAndMinimum[0]).isLessThan(movesAndMinimum[1] * 105 / 100);
    }

    private static void forEachSeed(Consumer<Random> run) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                run.accept(new Random(seed * 0x9E3779B97F4A7C15L));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static SimulatedCluster smallCluster(Random random) {
        int factor = 1 + random.nextInt(5);
        int zones = random.nextInt(5);
        List<String> nodes = Stream.generate(() -> zone(random, zones))
                .limit(factor + random.nextInt(7 - factor))
                .toList();
        SimulatedCluster cluster = new SimulatedCluster(random, 1 + random.nextInt(7), factor, nodes);
        cluster.limits = new Limits(1 + random.nextInt(5), 1 + random.nextInt(3), 1 + random.nextInt(5));
        return cluster;
    }

    private static String zone(Random random, int zones) {
        return zones == 0 || random.nextInt(10) == 0 ? "" : "z" + random.nextInt(zones);
    }

    private static void disturb(SimulatedCluster cluster, Random random) {
        String node = "n" + random.nextInt(cluster.nodes.size());
        Group group = cluster.groups.get(random.nextInt(cluster.groups.size()));
        switch (random.nextInt(12)) {
            case 0, 1 -> cluster.set(node, List.of(Availability.values()).get(random.nextInt(4)));
            case 2, 3 -> cluster.set(node, Availability.UP);
            case 4 ->
                cluster.groups.stream().filter(g -> g.voters.contains(node)).forEach(g -> g.lostDisks.add(node));
            case 5 -> scramble(cluster, group, random);
            case 6 -> cluster.nodes.put(node, new NodeInfo(node, zone(random, 3), Availability.UP, true));
            case 7 -> {
                if (cluster.nodes.size() < 7) {
                    cluster.join(zone(random, 4));
                }
            }
            default -> {}
        }
    }

    /** Leaves enough nodes up, and gives a quorum to the shards that lack one, as an operator would. */
    private static void heal(SimulatedCluster cluster, Random random) {
        for (String node : List.copyOf(cluster.nodes.keySet())) {
            Availability availability = cluster.node(node).availability();
            boolean returns =
                    availability == Availability.UNREACHABLE || cluster.up().size() < cluster.factor;
            cluster.set(node, returns ? Availability.UP : availability);
        }
        List<String> up = cluster.up();
        for (Group group : cluster.groups) {
            if (!cluster.hasQuorum(group, group.voters)) {
                group.lostDisks.clear();
                group.voters.clear();
                group.voters.add(up.get(random.nextInt(up.size())));
            }
        }
    }

    private static void scramble(SimulatedCluster cluster, Group group, Random random) {
        List<String> nodes = new ArrayList<>(cluster.nodes.keySet());
        Collections.shuffle(nodes, random);
        group.voters.clear();
        group.voters.addAll(nodes.subList(0, random.nextBoolean() ? cluster.factor : 1 + random.nextInt(nodes.size())));
        group.lostDisks.clear();
        group.step = null;
    }
}
