package io.murmuration.sharding.placement;

import io.murmuration.machine.Applied;
import io.murmuration.sharding.placement.PlacementCommand.Adopt;
import io.murmuration.sharding.placement.PlacementCommand.Held;
import io.murmuration.sharding.placement.PlacementCommand.Led;
import io.murmuration.sharding.placement.PlacementCommand.ReportDrops;
import io.murmuration.sharding.placement.PlacementCommand.ReportLeaders;
import io.murmuration.sharding.placement.PlacementCommand.ReportNode;
import java.util.List;
import java.util.Objects;

/** The folds that record what nodes hold and what leaders know. */
final class ReportFolds {
    private ReportFolds() {}

    static Applied<PlacementMap, Boolean> node(MapEditor map, ReportNode report) {
        ServiceIdentity identity = Objects.requireNonNullElse(map.identity, report.identity());
        if (!identity.equals(report.identity())) {
            return map.reject(report.identity().mismatch(identity));
        }
        NodeEntry node = Objects.requireNonNullElseGet(
                map.node(report.node()), () -> NodeEntry.unknown(report.node(), map.meta.time()));
        if (node.version() != report.version()) {
            return map.reply(false);
        }
        map.identity = identity;
        NodeFolds.heardFrom(map, node.reported(report.profile(), map.meta.index()));
        for (Held held : report.replicas()) {
            if (map.isGroup(held.shard())) {
                if (held.holding() != Holding.NONE) {
                    adoptIfUnexpected(map, identity, held.shard(), node.name());
                }
                map.put(map.shard(held.shard()).with(node.name(), held.holding()));
                MoveFolds.advance(map, held.shard());
            }
        }
        return map.reply(true);
    }

    static Applied<PlacementMap, Void> drops(MapEditor map, ReportDrops report) {
        NodeEntry node = map.node(report.node());
        if (node != null && node.running() && node.version() == report.version()) {
            map.put(node.reported(node.profile(), map.meta.index()).withDrops(report.names()));
        }
        return map.done();
    }

    static Applied<PlacementMap, Void> leaders(MapEditor map, ReportLeaders report) {
        ServiceIdentity identity = map.identity;
        if (identity == null || !identity.equals(report.identity())) {
            return map.reject("The report is for another definition of the service.");
        }
        for (Led led : report.groups()) {
            ReportedConfiguration next = led.configuration();
            ReportedConfiguration known = map.shard(led.shard()).configuration();
            if (map.isGroup(led.shard()) && map.shard(led.shard()).accepts(next)) {
                adoptIfUnexpected(map, identity, led.shard(), next.leader());
                map.put(map.shard(led.shard()).with(next));
                next.voters().forEach(voter -> NodeFolds.mentioned(map, voter));
                MoveFolds.configurationChanged(map, led.shard(), known);
            }
        }
        return map.done();
    }

    static Applied<PlacementMap, Void> adopt(MapEditor map, Adopt adopt) {
        ShardEntry shard = map.shard(adopt.shard());
        if (adopt.identity().equals(map.identity)
                && map.isGroup(adopt.shard())
                && shard.revision() == adopt.revision()) {
            ReportedConfiguration next = adopt.configuration();
            adoptIfUnexpected(map, adopt.identity(), adopt.shard(), next.leader());
            // A move that was planned for the former history would send its voters to this one.
            MoveFolds.end(map, map.shard(adopt.shard()).with(next).withPredecessors(adopt.predecessors()));
            next.voters().forEach(voter -> NodeFolds.mentioned(map, voter));
        }
        return map.done();
    }

    /** A replica that this map did not ask for shows that the service is older than the map, so nothing is created. */
    private static void adoptIfUnexpected(MapEditor map, ServiceIdentity identity, int number, String node) {
        ShardEntry shard = map.shard(number);
        boolean unexpected = number >= map.assigned
                || (!shard.initial().isEmpty() && !shard.initial().contains(node));
        if (unexpected) {
            map.assigned = identity.shards();
            map.map().shards().values().forEach(each -> map.put(each.withInitial(List.of())));
        }
    }
}
