package io.murmuration.sharding.placement;

import io.murmuration.machine.Applied;
import io.murmuration.sharding.placement.NodeEntry.Health;
import io.murmuration.sharding.placement.PlacementCommand.Drain;
import io.murmuration.sharding.placement.PlacementCommand.Leave;
import io.murmuration.sharding.placement.PlacementCommand.NodeTimeout;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** The folds that decide whether a node is alive, unreachable, dead or draining. Each node has one timer. */
final class NodeFolds {
    private NodeFolds() {}

    /** A timer's key is limited in length, and a node's name is not. */
    static String timer(String node) {
        return "node-" + UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8));
    }

    /** A report proves that its node runs, even if the Pekko cluster is split or cannot readmit it. */
    static void heardFrom(MapEditor map, NodeEntry node) {
        map.put(node.with(Health.ALIVE, map.meta.time()));
        if (node.inCluster()) {
            map.cancel(timer(node.name()));
        } else {
            map.schedule(timer(node.name()), map.rules.reportLease(), new NodeTimeout(node.name()));
        }
    }

    /** A member that never reports must be replaced like any other node that is away. */
    static void mentioned(MapEditor map, String name) {
        if (map.node(name) == null) {
            away(map, NodeEntry.unknown(name, map.meta.time()));
        }
    }

    private static void away(MapEditor map, NodeEntry node) {
        if (!node.alive()) {
            map.put(node);
            return;
        }
        map.put(node.with(Health.UNREACHABLE, map.meta.time()));
        map.schedule(timer(node.name()), map.rules.replaceAfter(), new NodeTimeout(node.name()));
        MoveFolds.targetIsAway(map, node.name(), false);
    }

    static Applied<PlacementMap, Void> leave(MapEditor map, Leave leave) {
        NodeEntry node = map.node(leave.node());
        if (node != null) {
            away(map, node.stopped());
        }
        return map.done();
    }

    static Applied<PlacementMap, Void> timeout(MapEditor map, NodeTimeout timeout) {
        NodeEntry node = map.node(timeout.node());
        if (node != null && node.alive()) {
            away(map, node);
        } else if (node != null) {
            map.put(node.stopped().with(Health.DEAD, map.meta.time()));
            MoveFolds.targetIsAway(map, node.name(), true);
        }
        return map.done();
    }

    static Applied<PlacementMap, Void> observe(MapEditor map, Observe observed) {
        if (!observed.rules().equals(map.rules)) {
            map.rules = observed.rules();
            map.replan();
        }
        for (String name : observed.reachable()) {
            NodeEntry node = map.node(name);
            if (node != null && node.running()) {
                heardFrom(map, node.seen(true));
            } else if (node != null) {
                map.put(node.seen(true));
            }
        }
        for (String name : observed.unreachable()) {
            NodeEntry node = map.node(name);
            if (node != null && node.inCluster()) {
                away(map, node.seen(false));
            }
        }
        observed.forget().forEach(name -> forget(map, name));
        return map.done();
    }

    private static void forget(MapEditor map, String name) {
        NodeEntry node = map.node(name);
        if (node != null && node.health() == Health.DEAD && !map.map().uses(name)) {
            map.remove(name);
            for (ShardEntry shard : map.map().shards().values()) {
                if (shard.holders().contains(name)) {
                    map.put(shard.with(name, Holding.NONE));
                }
            }
        }
    }

    static Applied<PlacementMap, Void> drain(MapEditor map, Drain drain) {
        NodeEntry node = map.node(drain.node());
        ServiceIdentity identity = map.identity;
        if (node == null || identity == null) {
            return map.reject("The service has no node " + drain.node() + "; its nodes are "
                    + PlacementView.some(map.map().nodes().keySet()) + ".");
        }
        long others = map.map().nodes().values().stream()
                .filter(other -> other.hosts() && !other.name().equals(node.name()))
                .count();
        if (drain.drain() && node.hosts() && others < identity.replicationFactor()) {
            return map.reject("Draining " + node.name() + " would leave " + others + " of the "
                    + identity.replicationFactor() + " nodes that the replication factor needs. Add a node first.");
        }
        map.put(node.withDraining(drain.drain()));
        return map.done();
    }
}
