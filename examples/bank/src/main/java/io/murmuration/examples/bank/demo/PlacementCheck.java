package io.murmuration.examples.bank.demo;

import io.murmuration.ReplicaRole;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.examples.bank.client.Placements;
import io.murmuration.examples.bank.ledger.ShardLedger;
import io.murmuration.sharding.Placement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Checks a placement by counting the replicas that run on the nodes, instead of trusting the placement map. */
final class PlacementCheck {
    private final List<NodeView> nodes;

    /** {@code nodes} has each node's own view. */
    PlacementCheck(List<NodeView> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /** Returns the ways in which the placement is unbalanced, or differs from the map. */
    List<String> problems(Placement map, int shards, Set<String> drained) {
        List<String> problems = new ArrayList<>();
        if (!map.balanced()) {
            problems.add(Placements.describe(map));
        }
        if (map.shards().size() != shards) {
            problems.add("The map has " + map.shards().size() + " shards instead of " + shards + ".");
        }
        map.shards().forEach(shard -> checkShard(shard, problems));
        for (NodeView node : nodes) {
            if (drained.contains(node.node()) && !node.replicas().isEmpty()) {
                problems.add("The drained node " + node.node() + " still has "
                        + node.replicas().stream().map(NodeView::group).toList() + ".");
            }
        }
        checkEven("Replicas", counts(replica -> true), drained, problems);
        checkEven("Leaders", counts(PlacementCheck::leads), drained, problems);
        return problems;
    }

    private void checkShard(Placement.Shard shard, List<String> problems) {
        List<NodeView> replicas = replicasOf(shard.group());
        Set<String> hosts = new TreeSet<>(replicas.stream().map(NodeView::node).toList());
        if (hosts.size() != ShardLedger.REPLICAS || !hosts.equals(Set.copyOf(shard.voters()))) {
            problems.add(shard.group() + " runs on " + hosts + ", and the map has " + shard.voters() + ".");
        }
        for (NodeView replica : replicas) {
            if (!hosts.equals(Set.copyOf(replica.names("members"))) || isChanging(replica)) {
                problems.add(shard.group() + " runs on " + hosts + ", but " + replica.node() + " has "
                        + describeMembers(replica) + ".");
            }
        }
        List<String> leaders = replicas.stream()
                .filter(PlacementCheck::leads)
                .map(NodeView::node)
                .toList();
        if (!leaders.equals(Collections.singletonList(shard.leader()))) {
            problems.add(shard.group() + " is led by " + leaders + ", and the map has " + shard.leader() + ".");
        }
    }

    private static void checkEven(String what, Map<String, Long> counts, Set<String> drained, List<String> problems) {
        counts.keySet().removeAll(drained);
        if (Collections.max(counts.values()) - Collections.min(counts.values()) > 1) {
            problems.add(what + " are uneven: " + counts + ".");
        }
    }

    /**
     * Returns the members that the leader of a moving shard has, if they show that the move has begun and is not
     * complete.
     */
    Optional<String> underWay(Placement.Move move) {
        return replicasOf(move.group()).stream()
                .filter(PlacementCheck::leads)
                .max(Comparator.comparingLong(leader -> leader.number("term")))
                .filter(leader -> isChanging(leader) || !leader.change().isEmpty())
                .filter(leader -> !leader.names("members").contains(move.to()))
                .map(leader -> "its leader " + leader.node() + " has " + describeMembers(leader));
    }

    boolean hasArrived(Placement.Move move) {
        return replicasOf(move.group()).stream()
                .anyMatch(replica -> replica.names("members").contains(move.to()));
    }

    /** Returns each node's numbers of replicas and leaders, in words. */
    String describe() {
        Map<String, Long> leaders = counts(PlacementCheck::leads);
        return counts(replica -> true).entrySet().stream()
                .map(node -> node.getKey() + " " + node.getValue() + " (" + leaders.get(node.getKey()) + ")")
                .collect(Collectors.joining(", ", "replicas (leaders) are ", ""));
    }

    private Map<String, Long> counts(Predicate<NodeView> counted) {
        Map<String, Long> counts = new TreeMap<>();
        for (NodeView node : nodes) {
            counts.put(
                    node.node(),
                    node.replicas().stream()
                            .filter(NodeView::isShard)
                            .filter(counted)
                            .count());
        }
        return counts;
    }

    private List<NodeView> replicasOf(String group) {
        return nodes.stream()
                .flatMap(node -> node.replicas().stream())
                .filter(replica -> replica.group().equals(group))
                .toList();
    }

    private static boolean leads(NodeView replica) {
        return replica.replicaRole() == ReplicaRole.LEADER;
    }

    private static boolean isChanging(NodeView replica) {
        return !replica.names("learners").isEmpty()
                || !replica.names("outgoing").isEmpty();
    }

    private static String describeMembers(NodeView replica) {
        return "the voters " + replica.names("members") + " and the learners " + replica.names("learners");
    }
}
