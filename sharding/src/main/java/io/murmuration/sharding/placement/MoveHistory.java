package io.murmuration.sharding.placement;

import io.murmuration.machine.Command;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.MoveTimeout;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import io.murmuration.sharding.placement.PlacementCommand.Planned;
import io.murmuration.sharding.placement.PlacementCommand.Proposal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Plans with the knowledge of which move each shard's backoff belongs to, so that restoring redundancy never waits for
 * balancing. The map cannot record that, because earlier releases must fold it alike. A new placement leader therefore
 * starts without it, which costs at most one early retry for each shard. Thread-safe.
 */
public final class MoveHistory {
    /** After this many failures, which outlast the detection of a crash, the cause is likely to be the shard. */
    private static final int TARGET_FAILURES_MAX = 3;

    /** The last move that was proposed for each group. */
    private final Map<Integer, Proposal> proposed = new HashMap<>();

    /** The nodes that have failed to take a group's missing replica. The map remembers only the last one. */
    private final Map<Integer, Set<String>> failedTargets = new HashMap<>();

    /**
     * What to do next.
     *
     * @param first the commands that end the moves and backoffs in the way of a repair, or that start the
     *     {@link Growth}, to be applied in order
     */
    public record Next(List<Command<?>> first, Planned plan) {}

    /** Takes the arguments of {@link Planning#plan}. */
    public synchronized Next plan(PlacementMap map, int bytes, boolean repairs, boolean startsOnOneNode) {
        PlacementMap barred = withFailedTargets(map);
        Planned plan = Planning.plan(withFailedTransfers(barred), bytes, repairs, startsOnOneNode);
        List<ShardEntry> balancing = map.shards().values().stream()
                .filter(shard -> isBalancing(map, shard))
                .toList();
        List<Command<?>> first = List.of();
        if (!balancing.isEmpty()) {
            Set<Integer> waiting =
                    restored(map, Planning.plan(without(barred, balancing), bytes, repairs, startsOnOneNode));
            waiting.removeAll(restored(map, plan));
            first = makeWay(balancing, waiting);
        }
        if (!first.isEmpty()) {
            // The commands outdate this plan, so another follows.
            return new Next(first, new Planned(plan.inputsRevision(), 0, List.of(), List.of(), plan.why()));
        }
        plan.moves().forEach(move -> proposed.put(move.shard(), move));
        return new Next(startsOnOneNode ? List.copyOf(Growth.plan(map)) : List.of(), plan);
    }

    /**
     * Bars the targets that have failed, until all have been tried. Nodes that cannot take replicas are the emptiest,
     * so the planner would alternate between two of them.
     */
    private PlacementMap withFailedTargets(PlacementMap map) {
        TreePMap<Integer, ShardEntry> shards = map.shards();
        for (ShardEntry shard : map.shards().values()) {
            ShardEntry.Failure failure = shard.failure();
            Proposal last = proposed.get(shard.number());
            if (failure == null || last == null || !needsTarget(map, shard, last)) {
                failedTargets.remove(shard.number());
                continue;
            }
            Set<String> failed = failedTargets.computeIfAbsent(shard.number(), number -> new TreeSet<>());
            if (failure.avoid() != null) {
                failed.add(failure.avoid());
            }
            if (Planning.hosts(map).stream()
                    .map(NodeEntry::name)
                    .allMatch(node -> failed.contains(node)
                            || shard.voters().contains(node)
                            || shard.holders().contains(node))) {
                failed.clear();
            }
            ShardEntry barred = shard;
            for (String node : failed) {
                barred = shard.holders().contains(node) ? barred : barred.with(node, Holding.HELD);
            }
            shards = shards.plus(shard.number(), barred);
        }
        return new PlacementMap(map.header(), map.nodes(), shards);
    }

    /** Whether a move is still needed whatever its target. Balancing wants one node, which must not stay barred. */
    private static boolean needsTarget(PlacementMap map, ShardEntry shard, Proposal move) {
        if (move.kind() != MoveKind.REPLICA
                || move.to() == null
                || !move.voters().equals(shard.voters())) {
            return false;
        }
        NodeEntry from = move.from() == null ? null : map.nodes().get(move.from());
        return from == null || !from.hosts();
    }

    /** Counts a transfer as in progress while it awaits its retry, or the other shards would try its target in turn. */
    private PlacementMap withFailedTransfers(PlacementMap map) {
        TreePMap<Integer, ShardEntry> shards = map.shards();
        for (ShardEntry shard : map.shards().values()) {
            Proposal last = proposed.get(shard.number());
            ShardEntry.Failure failure = shard.failure();
            if (last != null
                    && last.kind() == MoveKind.LEADER
                    && failure != null
                    && failure.backingOff()
                    && failure.count() <= TARGET_FAILURES_MAX) {
                Move retry = new Move(0, last.kind(), last.from(), last.to(), last.voters(), Instant.EPOCH, true);
                shards = shards.plus(shard.number(), shard.withMove(retry, failure));
            }
        }
        return new PlacementMap(map.header(), map.nodes(), shards);
    }

    /** Whether a shard is occupied by a move, or by the backoff of one, that restores no redundancy. */
    private boolean isBalancing(PlacementMap map, ShardEntry shard) {
        Move move = shard.move();
        if (move != null) {
            return !restores(map, shard, move.kind(), move.from());
        }
        Proposal last = proposed.get(shard.number());
        return shard.backingOff() && (last == null || !restores(map, shard, last.kind(), last.from()));
    }

    private static boolean restores(PlacementMap map, ShardEntry shard, MoveKind kind, @Nullable String from) {
        return kind != MoveKind.LEADER && (from == null || shard.lost().contains(from) || Planning.isDead(map, from));
    }

    private static Set<Integer> restored(PlacementMap map, Planned plan) {
        return plan.moves().stream()
                .filter(move -> move.to() != null && restores(map, map.shard(move.shard()), move.kind(), move.from()))
                .map(Proposal::shard)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The map as it would be if these shards had never been balanced. */
    private static PlacementMap without(PlacementMap map, List<ShardEntry> balancing) {
        TreePMap<Integer, ShardEntry> shards = map.shards();
        for (ShardEntry shard : balancing) {
            ShardEntry idle = shard.withMove(null, null);
            String target = shard.move() == null ? null : shard.move().to();
            if (target != null && !shard.voters().contains(target)) {
                idle = idle.with(target, Holding.NONE);
            }
            shards = shards.plus(shard.number(), idle);
        }
        return new PlacementMap(map.header(), map.nodes(), shards);
    }

    /** Frees the waiting shards themselves if that is needed, and otherwise the limits that they wait for. */
    private static List<Command<?>> makeWay(List<ShardEntry> balancing, Set<Integer> waiting) {
        boolean limited = !waiting.isEmpty() && balancing.stream().noneMatch(shard -> waiting.contains(shard.number()));
        List<Command<?>> commands = new ArrayList<>();
        for (ShardEntry shard : balancing) {
            Move move = shard.move();
            boolean waits = waiting.contains(shard.number());
            if (move != null && (waits || (limited && move.kind() != MoveKind.LEADER))) {
                commands.add(new MoveRequested(
                        shard.number(), move.id(), Outcome.FAILED, "It gave way to the restoration of a replica."));
            }
            if (waits) {
                // The first ends the backoff, and the second admits the failed move's target again.
                commands.add(new MoveTimeout(shard.number()));
                commands.add(new MoveTimeout(shard.number()));
            }
        }
        return commands;
    }
}
