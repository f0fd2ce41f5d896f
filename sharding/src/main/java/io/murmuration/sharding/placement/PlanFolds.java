package io.murmuration.sharding.placement;

import io.murmuration.machine.Applied;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.PlacementCommand.Grow;
import io.murmuration.sharding.placement.PlacementCommand.Planned;
import io.murmuration.sharding.placement.PlacementCommand.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The folds that request a plan, and start those of its moves that are still valid and within the limits. */
final class PlanFolds {
    private PlanFolds() {}

    static Applied<PlacementMap, Void> due(MapEditor map) {
        map.emit(MapEditor.PLAN, new PlacementEffect.ComputePlan());
        return map.done();
    }

    static Applied<PlacementMap, Void> planned(MapEditor map, Planned plan) {
        boolean outdated = plan.inputsRevision() != map.map().header().inputsRevision();
        map.planning = false;
        map.why = plan.why();
        assign(map, plan);
        List<Move> moves = movesIn(map.map());
        boolean deferred = false;
        for (Proposal proposal : plan.moves()) {
            if (!isValid(map, proposal) || !isWithinLimits(map, proposal, moves)) {
                continue;
            }
            if (proposal.kind() == MoveKind.LEADER) {
                moves.add(MoveFolds.start(map, proposal, List.of()));
            } else if (map.meta.elapsed().compareTo(map.nextMove) >= 0) {
                map.nextMove = map.meta.elapsed().plus(map.rules.moveInterval());
                moves.add(MoveFolds.start(map, proposal, List.of()));
            } else {
                deferred = true;
            }
        }
        if (outdated) {
            map.replan();
        } else if (deferred) {
            map.planIn(map.nextMove.minus(map.meta.elapsed()));
        }
        return map.done();
    }

    static List<Move> movesIn(PlacementMap map) {
        return map.shards().values().stream()
                .map(ShardEntry::move)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    static Applied<PlacementMap, Void> grow(MapEditor map, Grow grow) {
        List<Proposal> additions = grow.added().stream()
                .map(node -> new Proposal(grow.shard(), List.of(grow.voter()), MoveKind.REPLICA, null, node))
                .toList();
        if (additions.stream().allMatch(addition -> isValid(map, addition))
                && isWithinLimits(map, additions.get(0), movesIn(map.map()))) {
            MoveFolds.start(map, additions.get(0), grow.added().subList(1, additions.size()));
        }
        return map.done();
    }

    /** A shard gets initial members only once. */
    private static void assign(MapEditor map, Planned plan) {
        if (plan.firstShard() != map.assigned) {
            return;
        }
        for (List<String> members : plan.initial()) {
            if (!map.isGroup(map.assigned) || !members.stream().allMatch(node -> isTarget(map, node))) {
                return;
            }
            map.put(map.shard(map.assigned++).withInitial(members));
        }
    }

    private static boolean isValid(MapEditor map, Proposal move) {
        ShardEntry shard = map.shard(move.shard());
        List<String> voters = shard.voters();
        if (voters.isEmpty() || !voters.equals(move.voters()) || shard.move() != null || shard.backingOff()) {
            return false;
        }
        String from = move.from();
        String to = move.to();
        if (move.kind() == MoveKind.REPLICA) {
            return to == null
                    ? from != null && (voters.contains(from) ? voters.size() > 1 : shard.uses(from))
                    : (from == null || voters.contains(from))
                            && isTarget(map, to)
                            && !voters.contains(to)
                            && !shard.holders().contains(to);
        }
        return to != null
                && voters.contains(to)
                && map.map().isAlive(to)
                && (move.kind() == MoveKind.REPAIR
                        ? shard.lost().contains(to)
                        : !to.equals(map.map().leader(shard)));
    }

    private static boolean isTarget(MapEditor map, String name) {
        NodeEntry node = map.node(name);
        return node != null && node.alive() && node.hosts();
    }

    private static boolean isWithinLimits(MapEditor map, Proposal next, List<Move> moves) {
        long transfers =
                moves.stream().filter(move -> move.kind() == MoveKind.LEADER).count();
        if (next.kind() == MoveKind.LEADER) {
            return transfers < map.rules.concurrentTransfers();
        }
        return moves.size() - transfers < map.rules.concurrentMoves()
                && hasRoom(map, next.from(), moves)
                && hasRoom(map, next.to(), moves);
    }

    /** Removing the replica of a node that is away costs that node nothing. */
    private static boolean hasRoom(MapEditor map, @Nullable String node, List<Move> moves) {
        return node == null
                || !map.map().isAlive(node)
                || moves.stream().filter(move -> move.changesReplicaOn(node)).count()
                        < map.rules.concurrentMovesPerNode();
    }
}
