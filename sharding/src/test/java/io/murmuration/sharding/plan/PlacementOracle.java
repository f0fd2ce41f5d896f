package io.murmuration.sharding.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.sharding.plan.SimulatedCluster.Group;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the best placement of a small cluster by exhaustive search, sharing no rule with the planner. */
final class PlacementOracle {
    /** A load vector has six bits per node. */
    private static final int BITS = 6;

    private PlacementOracle() {}

    /** Asserts that no placement has a more even spread, replica count or, with these voters, leader count. */
    static void assertOptimal(SimulatedCluster cluster) {
        List<String> up = cluster.up();
        Map<Long, List<List<String>>> byCrowding = IntStream.range(0, 1 << up.size())
                .filter(mask -> Integer.bitCount(mask) == cluster.factor)
                .mapToObj(mask -> IntStream.range(0, up.size())
                        .filter(i -> (mask >> i & 1) == 1)
                        .mapToObj(up::get)
                        .toList())
                .collect(Collectors.groupingBy(voters -> crowding(cluster, voters)));
        List<List<String>> spread = byCrowding.entrySet().stream()
                .min(Map.Entry.comparingByKey())
                .orElseThrow()
                .getValue();
        List<List<Long>> replicaChoices = new ArrayList<>();
        List<List<Long>> leaderChoices = new ArrayList<>();
        for (Group group : cluster.groups) {
            assertThat(spread).contains(group.voters.stream().sorted().toList());
            replicaChoices.add(spread.stream().map(voters -> load(up, voters)).toList());
            leaderChoices.add(
                    group.voters.stream().map(voter -> load(up, List.of(voter))).toList());
        }
        assertThat(up.stream().mapToLong(cluster::replicas).map(n -> n * n).sum())
                .as("squared replica counts")
                .isEqualTo(lowestSquares(replicaChoices));
        assertThat(up.stream().mapToLong(cluster::leaders).map(n -> n * n).sum())
                .as("squared leader counts")
                .isEqualTo(lowestSquares(leaderChoices));
    }

    /** Counts the pairs of voters that share a zone. */
    private static long crowding(SimulatedCluster cluster, List<String> voters) {
        Map<String, Integer> seen = new HashMap<>();
        return voters.stream()
                .map(voter -> cluster.node(voter).zone())
                .filter(zone -> !zone.isEmpty())
                .mapToLong(zone -> seen.merge(zone, 1, Integer::sum) - 1)
                .sum();
    }

    private static long load(List<String> up, List<String> nodes) {
        return nodes.stream().mapToLong(node -> 1L << (BITS * up.indexOf(node))).sum();
    }

    /** Tries every load vector that one choice per shard can add up to. */
    private static long lowestSquares(List<List<Long>> choices) {
        Set<Long> loads = Set.of(0L);
        for (List<Long> options : choices) {
            Set<Long> next = new HashSet<>();
            loads.forEach(load -> options.forEach(option -> next.add(load + option)));
            loads = next;
        }
        return loads.stream().mapToLong(PlacementOracle::squares).min().orElseThrow();
    }

    private static long squares(long load) {
        long sum = 0;
        for (long rest = load; rest != 0; rest >>= BITS) {
            long count = rest % (1 << BITS);
            sum += count * count;
        }
        return sum;
    }
}
