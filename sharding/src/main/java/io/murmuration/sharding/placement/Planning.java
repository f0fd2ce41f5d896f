package io.murmuration.sharding.placement;

import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.NodeEntry.Health;
import io.murmuration.sharding.placement.PlacementCommand.Planned;
import io.murmuration.sharding.placement.PlacementCommand.Proposal;
import io.murmuration.sharding.plan.Limits;
import io.murmuration.sharding.plan.NodeInfo;
import io.murmuration.sharding.plan.NodeInfo.Availability;
import io.murmuration.sharding.plan.Plan;
import io.murmuration.sharding.plan.Planner;
import io.murmuration.sharding.plan.ShardInfo;
import io.murmuration.sharding.plan.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Planner} on a map, for the handler of {@link PlacementEffect.ComputePlan}. Pure. */
public final class Planning {
    private static final int PLACEMENT_VOTERS_MIN = 3;

    private Planning() {}

    /**
     * {@return the next initial members or moves, within a budget of bytes}
     *
     * @param repairs false if an operator must replace a lost disk
     * @param startsOnOneNode whether groups with one voter are left to {@link Growth}
     */
    public static Planned plan(PlacementMap map, int bytes, boolean repairs, boolean startsOnOneNode) {
        Header header = map.header();
        ServiceIdentity identity = header.identity();
        String waiting = awaited(map, startsOnOneNode);
        if (identity == null || waiting != null) {
            return new Planned(header.inputsRevision(), 0, List.of(), List.of(), waiting);
        }
        if (header.assigned() == identity.shards()) {
            return moves(map, identity, bytes, repairs, startsOnOneNode);
        }
        List<NodeInfo> hosts = hosts(map).stream().map(Planning::info).toList();
        if (hosts.size() < identity.replicationFactor()) {
            List<String> members = header.rules().initialMembers();
            hosts = List.of(Collections.min(
                    hosts,
                    Comparator.comparingInt(host -> Math.floorMod(members.indexOf(host.name()), members.size() + 1))));
        }
        List<List<String>> rest = Planner.initial(identity.shards(), identity.replicationFactor(), hosts)
                .subList(header.assigned(), identity.shards());
        return new Planned(
                header.inputsRevision(),
                header.assigned(),
                Sizes.prefix(rest, bytes, Sizes::of),
                List.of(),
                "The shards are being created.");
    }

    /** {@return what the creation of the service is waiting for, or null} */
    public static @Nullable String awaited(PlacementMap map, boolean startsOnOneNode) {
        ServiceIdentity identity = map.header().identity();
        List<String> members = map.header().rules().initialMembers();
        if (identity != null && map.header().assigned() == identity.shards()) {
            return null;
        }
        if (identity == null || members.isEmpty()) {
            return "The service is not created yet. It is waiting for the nodes to start it.";
        }
        List<String> missing = members.stream()
                .filter(name -> {
                    NodeEntry node = map.nodes().get(name);
                    return node == null || node.health() == Health.UNREACHABLE;
                })
                .toList();
        if (!missing.isEmpty()) {
            return "The service is not created yet. It is waiting for " + PlacementView.some(missing)
                    + " of murmuration.members to start it with the same definition.";
        }
        int hosts = hosts(map).size();
        return hosts >= (startsOnOneNode ? 1 : identity.replicationFactor())
                ? null
                : "The service is not created yet. Its replication factor is " + identity.replicationFactor()
                        + ", but the number of nodes that can host replicas is " + hosts + ". Start it on more nodes.";
    }

    static List<NodeEntry> hosts(PlacementMap map) {
        return map.nodes().values().stream()
                .filter(node -> node.alive() && node.hosts())
                .toList();
    }

    static int placementVoters(ServiceIdentity identity, int hosts) {
        return Math.max(1, Math.min(Math.max(PLACEMENT_VOTERS_MIN, identity.replicationFactor()), hosts));
    }

    private static Planned moves(
            PlacementMap map, ServiceIdentity identity, int bytes, boolean repairs, boolean grows) {
        Rules rules = map.header().rules();
        Set<String> voters = new HashSet<>();
        map.shards().values().forEach(shard -> voters.addAll(shard.voters()));
        List<NodeInfo> nodes = map.nodes().values().stream()
                .filter(node -> node.hosts() || voters.contains(node.name()))
                .map(Planning::info)
                .toList();
        // A dead voter counts until it is replaced or drained: two voters tolerate no more failures, and it may return.
        List<String> ownVoters = map.shard(PlacementMap.PLACEMENT).voters();
        int hosts = (int) map.nodes().values().stream()
                .filter(node ->
                        node.hosts() || (node.profile().host() && !node.draining() && ownVoters.contains(node.name())))
                .count();
        Plan own = Planner.plan(
                placementVoters(identity, hosts),
                nodes.stream()
                        .map(node -> new NodeInfo(node.name(), node.zone(), node.availability(), false))
                        .toList(),
                List.of(info(map, map.shard(PlacementMap.PLACEMENT), 0, repairs, grows)),
                new Limits(1, 1, 0));
        Plan plan = Planner.plan(
                grows && Growth.isOnOneNode(map) ? 1 : identity.replicationFactor(),
                nodes,
                IntStream.range(0, identity.shards())
                        .mapToObj(number -> info(map, map.shard(number), number, repairs, grows))
                        .toList(),
                new Limits(rules.concurrentMoves(), rules.concurrentMovesPerNode(), rules.concurrentTransfers()));
        List<Proposal> moves = new ArrayList<>();
        own.steps().forEach(step -> moves.add(proposal(map.shard(PlacementMap.PLACEMENT), step)));
        plan.steps().forEach(step -> moves.add(proposal(map.shard(step.shard()), step)));
        // The planner refills a draining node if its replica has nowhere else to go.
        moves.removeIf(move -> !repairs && move.kind() == MoveKind.REPAIR);
        dropLeftoverLearners(map, moves);
        String why = plan.whyNotBalanced() != null || own.whyNotBalanced() == null
                ? plan.whyNotBalanced()
                : "The placement group, counted as shard 0 here, is not settled. " + own.whyNotBalanced();
        Set<String> lost = new TreeSet<>();
        map.shards().values().forEach(shard -> awaitingRepair(map, shard).forEach(lost::add));
        if (!repairs && !lost.isEmpty()) {
            why = "Replicas on " + PlacementView.some(lost) + " have lost their data, and murmuration.replace-lost is"
                    + " manual. Make sure that no other process has that name. Then run \"murmuration members replace"
                    + " NODE --group NAME\" for each of its groups, or drain the node.";
        }
        List<Proposal> first = Sizes.prefix(
                moves, bytes, move -> 60 + Sizes.of(move.voters()) + Sizes.of(move.from()) + Sizes.of(move.to()));
        return new Planned(map.header().inputsRevision(), 0, List.of(), first, why);
    }

    private static Stream<String> awaitingRepair(PlacementMap map, ShardEntry shard) {
        return shard.lost().stream().filter(shard.voters()::contains).filter(name -> {
            NodeEntry node = map.nodes().get(name);
            return node != null && node.alive() && node.hosts();
        });
    }

    /** Any replica move drops a group's learners, so these come last and apply only where no other move starts. */
    private static void dropLeftoverLearners(PlacementMap map, List<Proposal> moves) {
        for (ShardEntry shard : map.shards().values()) {
            if (shard.move() == null && !shard.backingOff() && map.leader(shard) != null) {
                shard.learners().stream()
                        .filter(learner -> !shard.voters().contains(learner))
                        .limit(1)
                        .forEach(learner -> moves.add(
                                new Proposal(shard.number(), shard.voters(), MoveKind.REPLICA, learner, null)));
            }
        }
    }

    private static Proposal proposal(ShardEntry shard, Step step) {
        return new Proposal(shard.number(), shard.voters(), step.kind(), step.from(), step.to());
    }

    /** Whether a node's replicas count as lost. */
    static boolean isDead(PlacementMap map, String name) {
        NodeEntry node = map.nodes().get(name);
        return node != null && info(node).availability() == Availability.DEAD;
    }

    private static NodeInfo info(NodeEntry node) {
        Availability availability = switch (node.health()) {
            case ALIVE -> node.hosts() ? Availability.UP : Availability.DRAINING;
            // Its replicas are to leave anyway, so there is no need to wait for it.
            case UNREACHABLE -> node.draining() ? Availability.DEAD : Availability.UNREACHABLE;
            case DEAD -> Availability.DEAD;
        };
        return new NodeInfo(
                node.name(), node.profile().zone(), availability, node.profile().avoidsLeadership());
    }

    private static ShardInfo info(PlacementMap map, ShardEntry shard, int number, boolean repairs, boolean grows) {
        Move move = shard.move();
        Set<String> barred = new HashSet<>(shard.holders());
        if (shard.failure() != null && shard.failure().avoid() != null) {
            barred.add(shard.failure().avoid());
        }
        barred.removeIf(shard::needs);
        return new ShardInfo(
                number,
                shard.voters(),
                map.leader(shard),
                shard.lost().stream().filter(shard.voters()::contains).collect(Collectors.toSet()),
                barred,
                move == null ? null : new Step(number, move.kind(), move.from(), move.to()),
                shard.backingOff()
                        || (grows && shard.voters().size() == 1)
                        || (!repairs && awaitingRepair(map, shard).findAny().isPresent()));
    }
}
