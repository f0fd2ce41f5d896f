package io.murmuration.sharding.placement;

import io.murmuration.sharding.Placement;
import io.murmuration.sharding.Placement.NodeState;
import io.murmuration.sharding.placement.NodeEntry.Health;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Presents a map as a {@link Placement}. */
public final class PlacementView {
    private static final int NAMES_MAX = 10;

    private final PlacementMap map;
    private final IntFunction<String> groups;

    private PlacementView(PlacementMap map, IntFunction<String> groups) {
        this.map = map;
        this.groups = groups;
    }

    /**
     * Describes a map.
     *
     * @param groups returns the name of a shard's group, or of the placement group
     * @param current false if the map may be from before this node started
     */
    public static Placement of(
            String service,
            ServiceIdentity identity,
            PlacementMap map,
            IntFunction<String> groups,
            boolean current,
            boolean startsOnOneNode) {
        PlacementView view = new PlacementView(map, groups);
        List<Placement.Shard> shards = IntStream.range(0, identity.shards())
                .mapToObj(map::shard)
                .map(shard -> new Placement.Shard(
                        shard.number(), groups.apply(shard.number()), shard.voters(), map.leader(shard)))
                .toList();
        String why = view.whyNotBalanced(startsOnOneNode);
        if (why == null && !current) {
            why = "This node has not reported to the placement map yet, so the map may be out of date.";
        }
        return new Placement(
                service,
                identity.replicationFactor(),
                why == null,
                why,
                view.nodes(shards),
                shards,
                map.shard(PlacementMap.PLACEMENT).voters(),
                view.moves(),
                map.header().replicaMoves(),
                map.header().leaderMoves());
    }

    /** Lists names for a message of bounded length. */
    static String some(Collection<String> names) {
        String first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        return names.isEmpty()
                ? "none"
                : names.size() > NAMES_MAX ? first + " and " + (names.size() - NAMES_MAX) + " more" : first;
    }

    private List<Placement.Node> nodes(List<Placement.Shard> shards) {
        Map<String, Integer> replicas = new HashMap<>();
        Map<String, Integer> leaders = new HashMap<>();
        for (Placement.Shard shard : shards) {
            shard.voters().forEach(voter -> replicas.merge(voter, 1, Integer::sum));
            if (shard.leader() != null) {
                leaders.merge(shard.leader(), 1, Integer::sum);
            }
        }
        Set<String> occupied = new HashSet<>();
        for (ShardEntry shard : map.shards().values()) {
            List.of(shard.initial(), shard.voters(), shard.learners()).forEach(occupied::addAll);
            shard.holders().stream().filter(this::canErase).forEach(occupied::add);
            if (shard.move() != null) {
                occupied.addAll(shard.move().voters());
            }
        }
        return map.nodes().values().stream()
                .filter(node -> node.profile().host() || occupied.contains(node.name()))
                .map(node -> new Placement.Node(
                        node.name(),
                        node.profile().zone(),
                        state(node, occupied.contains(node.name())),
                        replicas.getOrDefault(node.name(), 0),
                        leaders.getOrDefault(node.name(), 0),
                        node.alive() && node.profile().avoidsLeadership()))
                .toList();
    }

    /** Nothing waits for a dead node, which erases its former replicas if it ever returns. */
    private boolean canErase(String name) {
        NodeEntry node = map.nodes().get(name);
        return node != null && node.health() != Health.DEAD;
    }

    private NodeState state(NodeEntry node, boolean occupied) {
        if (node.draining() && !occupied) {
            return NodeState.DRAINED;
        }
        return switch (node.health()) {
            case ALIVE -> node.hosts() ? NodeState.UP : NodeState.DRAINING;
            case UNREACHABLE -> NodeState.UNREACHABLE;
            case DEAD -> NodeState.DEAD;
        };
    }

    private List<Placement.Move> moves() {
        List<Placement.Move> moves = new ArrayList<>();
        for (ShardEntry shard : map.shards().values()) {
            Move move = shard.move();
            if (move != null) {
                String failure =
                        shard.failure() == null ? null : shard.failure().message();
                moves.add(new Placement.Move(
                        groups.apply(shard.number()), move.kind(), move.from(), move.to(), move.started(), failure));
            }
        }
        return moves;
    }

    private @Nullable String whyNotBalanced(boolean startsOnOneNode) {
        String awaited = Planning.awaited(map, startsOnOneNode);
        if (awaited != null) {
            return awaited;
        }
        String why = first(this::uncreated);
        why = why != null ? why : map.header().why();
        why = why != null ? why : first(this::unsettled);
        if (why == null) {
            return map.header().planning() ? "The latest changes have not been planned yet." : null;
        }
        String failure = first(shard -> shard.failure() == null
                        || (shard.move() == null
                                && !shard.backingOff()
                                && shard.failure().avoid() == null)
                ? null
                : " The last move of " + groups.apply(shard.number()) + " failed: "
                        + shard.failure().message());
        return failure == null ? why : why + failure;
    }

    private @Nullable String first(Function<ShardEntry, @Nullable String> problem) {
        for (ShardEntry shard : map.shards().values()) {
            String found = problem.apply(shard);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private @Nullable String uncreated(ShardEntry shard) {
        return shard.initial().isEmpty()
                ? null
                : groups.apply(shard.number()) + " is being created, which needs all of " + some(shard.initial()) + ".";
    }

    private @Nullable String unsettled(ShardEntry shard) {
        if (shard.move() != null || !shard.learners().isEmpty()) {
            return "A move of " + groups.apply(shard.number()) + " has not ended.";
        }
        for (String voter : shard.voters()) {
            if (shard.holding(voter) != Holding.HELD) {
                return voter + " has not reported a replica of " + groups.apply(shard.number()) + ".";
            }
        }
        for (String holder : shard.holders()) {
            if (shard.isSurplus(holder) && canErase(holder)) {
                return holder + " has not erased its former replica of " + groups.apply(shard.number()) + ".";
            }
        }
        return null;
    }
}
