package io.murmuration.sharding.placement;

import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.PlacementCommand.Grow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Plans how a service that has started on one node gets its other replicas. A group goes from one voter to all in one
 * change, because with two, the failure of a new node would stop it. Pure.
 */
public final class Growth {
    private Growth() {}

    /** {@return the commands that start the next moves} */
    static List<Grow> plan(PlacementMap map) {
        ServiceIdentity identity = map.header().identity();
        List<String> hosts = Planning.hosts(map).stream().map(NodeEntry::name).toList();
        if (identity == null || hosts.size() < identity.replicationFactor()) {
            return List.of();
        }
        // The map goes first. If the first node then loses its disk, the others know that the service exists.
        ShardEntry own = map.shard(PlacementMap.PLACEMENT);
        boolean mapIsAlone = own.voters().size() == 1;
        int size = mapIsAlone ? Planning.placementVoters(identity, hosts.size()) : identity.replicationFactor();
        Map<String, Integer> replicas = new HashMap<>();
        map.shards().values().stream()
                .flatMap(shard ->
                        (shard.move() == null ? shard.voters() : shard.move().voters()).stream())
                .forEach(node -> replicas.merge(node, 1, Integer::sum));
        // With just enough nodes, each move concerns all of them.
        Rules rules = map.header().rules();
        int room = Math.min(rules.concurrentMoves(), rules.concurrentMovesPerNode())
                - (int) PlanFolds.movesIn(map).stream()
                        .filter(move -> move.kind() != MoveKind.LEADER)
                        .count();
        List<Grow> next = new ArrayList<>();
        for (ShardEntry shard : mapIsAlone ? List.of(own) : map.shards().values()) {
            List<String> free = new ArrayList<>(hosts.stream()
                    .filter(node -> !shard.uses(node) && !shard.holders().contains(node))
                    .sorted(Comparator.comparingInt(node -> replicas.getOrDefault(node, 0)))
                    .toList());
            if (next.size() < room && mayGrow(map, shard) && free.size() >= size - 1) {
                // A failure does not tell which node was at fault, so each attempt leaves out others.
                Collections.rotate(
                        free, shard.failure() == null ? 0 : shard.failure().count());
                List<String> added = List.copyOf(free.subList(0, size - 1));
                added.forEach(node -> replicas.merge(node, 1, Integer::sum));
                next.add(new Grow(shard.number(), shard.voters().get(0), added));
            }
        }
        return Collections.unmodifiableList(next);
    }

    /** Whether all groups are on one node, and no other has joined to take replicas. The service then needs no move. */
    static boolean isOnOneNode(PlacementMap map) {
        List<String> first = map.shard(PlacementMap.PLACEMENT).voters();
        return first.size() == 1
                && map.shards().values().stream()
                        .allMatch(shard -> shard.voters().equals(first))
                && map.nodes().values().stream().noneMatch(node -> node.hosts() && !first.contains(node.name()));
    }

    private static boolean mayGrow(PlacementMap map, ShardEntry shard) {
        return shard.voters().size() == 1
                && shard.move() == null
                && !shard.backingOff()
                && map.isAlive(shard.voters().get(0))
                && shard.holding(shard.voters().get(0)) == Holding.HELD;
    }

    /** {@return a finding's message if a shard has only one replica, or else null} */
    public static @Nullable String lackOfRedundancy(String service, PlacementMap map) {
        ServiceIdentity identity = map.header().identity();
        List<String> alone = map.shards().values().stream()
                .filter(shard -> shard.number() != PlacementMap.PLACEMENT
                        && shard.voters().size() == 1)
                .map(shard -> shard.voters().get(0))
                .toList();
        if (identity == null || alone.isEmpty()) {
            return null;
        }
        int hosts = Planning.hosts(map).size();
        return "The service " + service + " has no redundancy: " + alone.size() + " of its " + identity.shards()
                + " shards are only on " + PlacementView.some(new TreeSet<>(alone)) + ", and are lost with that disk. "
                + (hosts < identity.replicationFactor()
                        ? "They are replicated once it runs on " + identity.replicationFactor() + " nodes; it has "
                                + hosts + ". Until then, keep backups."
                        : "They are being replicated; murmuration shards shows the progress.");
    }
}
