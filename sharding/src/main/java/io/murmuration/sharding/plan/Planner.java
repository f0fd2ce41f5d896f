package io.murmuration.sharding.plan;

import io.murmuration.sharding.Placement.MoveKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides where replicas and leaders go. The result does not depend on the order of the nodes. By priority, it:
 *
 * <ol>
 *   <li>restores the replication factor, and empties draining nodes;
 *   <li>spreads each shard over the zones, so that no zone has two more of its replicas than another with a free node;
 *   <li>makes replica counts as even as that allows, unless a node is unreachable or a shard's voters are unknown;
 *   <li>makes leader counts as even as the voters allow.
 * </ol>
 */
public final class Planner {
    private static final Limits UNLIMITED = new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    private Planner() {}

    /**
     * Places the shards of a new service, so that {@link #plan} has nothing to move.
     *
     * @param replicationFactor the number of voters of each; it gets fewer if fewer nodes are up
     * @param nodes the nodes, of which those that are up are used
     * @return the voters of each shard; the first is the intended leader
     * @throws IllegalArgumentException if no node is up
     */
    public static List<List<String>> initial(int shards, int replicationFactor, List<NodeInfo> nodes) {
        Layout layout = new Layout(replicationFactor, nodes, shards, UNLIMITED);
        if (layout.up.isEmpty()) {
            throw new IllegalArgumentException("No node is up, so the shards cannot be placed. Start a node.");
        }
        int factor = Math.min(replicationFactor, layout.up.size());
        List<ShardInfo> placed = new ArrayList<>();
        for (int number = 0; number < shards; number++) {
            placed.add(settled(number, pickVoters(layout, number, factor)));
        }
        List<NodeInfo> up =
                nodes.stream().filter(node -> layout.node(node.name()).isUp()).toList();
        List<Step> steps;
        do {
            steps = plan(factor, up, placed, UNLIMITED).steps();
            steps.forEach(step -> placed.set(step.shard(), after(step, placed.get(step.shard()))));
        } while (!steps.isEmpty());
        return placed.stream().map(ShardInfo::voters).toList();
    }

    /** Breaks ties by a hash, so that a node shares shards with many others, which all help to replace it. */
    private static List<String> pickVoters(Layout layout, int number, int factor) {
        Shard shard = new Shard(settled(number, List.of()), new ArrayList<>());
        for (int i = 0; i < factor; i++) {
            int size = layout.up.size();
            int offset = (int) ((((number * 16L + i) * 0x9E3779B97F4A7C15L) >>> 33) % size);
            Node best = layout.up.get(offset);
            long lowest = Long.MAX_VALUE;
            for (int n = 0; n < size; n++) {
                Node node = layout.up.get((offset + n) % size);
                long cost = ((long) shard.staying(node.zone) << 32) + node.replicas;
                if (cost < lowest && !shard.voters.contains(node)) {
                    lowest = cost;
                    best = node;
                }
            }
            shard.voters.add(best);
            best.replicas++;
        }
        shard.voters.sort(Comparator.<Node, Boolean>comparing(node -> node.avoidsLeadership)
                .thenComparingInt(n -> n.leaders));
        shard.voters.get(0).leaders++;
        return shard.voters.stream().map(node -> node.name).toList();
    }

    private static ShardInfo after(Step step, ShardInfo shard) {
        List<String> voters = new ArrayList<>(shard.voters());
        if (step.kind() == MoveKind.LEADER) {
            voters.remove(step.to());
            voters.add(0, step.to());
        } else {
            voters.set(voters.indexOf(step.from()), step.to());
        }
        return settled(shard.number(), voters);
    }

    private static ShardInfo settled(int number, List<String> voters) {
        return new ShardInfo(number, voters, voters.isEmpty() ? null : voters.get(0), Set.of(), Set.of(), null, false);
    }

    /**
     * Plans the next steps. Call it again whenever a step ends or an input changes.
     *
     * @param replicationFactor the number of voters that each shard should have
     * @param limits how many steps may be in progress
     * @return the steps to start now, and what is left to do
     */
    public static Plan plan(int replicationFactor, List<NodeInfo> nodes, List<ShardInfo> shards, Limits limits) {
        Layout layout = new Layout(replicationFactor, nodes, shards.size(), limits);
        shards.forEach(layout::add);
        boolean corrected = Corrections.plan(layout);
        Balancer replicas = new ReplicaBalancer(layout);
        if (corrected && layout.isStable()) {
            replicas.plan();
        }
        Balancer leaders = LeaderBalancer.of(layout);
        leaders.plan();
        String why = whyUnhealthy(layout);
        return new Plan(layout.steps, why != null ? why : whyUneven(layout, replicas, leaders));
    }

    private static @Nullable String whyUnhealthy(Layout layout) {
        Problem worst = null;
        for (Shard shard : layout.shards) {
            if (shard.problem != null && (worst == null || shard.problem.compareTo(worst) < 0)) {
                worst = shard.problem;
            }
        }
        Problem problem = worst;
        List<Shard> affected = layout.shards.stream()
                .filter(shard -> problem != null ? shard.problem == problem : isLeaderless(shard.info))
                .toList();
        if (affected.isEmpty()) {
            return null;
        }
        return problem != null
                ? problem.describe(affected, layout)
                : Problem.subject(affected.size(), affected.get(0)) + " no known leader.";
    }

    private static boolean isLeaderless(ShardInfo shard) {
        return shard.inProgress() == null
                && (shard.leader() == null || !shard.voters().contains(shard.leader()));
    }

    private static @Nullable String whyUneven(Layout layout, Balancer replicas, Balancer leaders) {
        if (layout.replicaMoves > 0) {
            return "Replicas are being moved.";
        } else if (!replicas.isBalanced()) {
            return "Nodes hold " + replicas.range() + " replicas. "
                    + (layout.unreachableNode != null
                            ? "They are not balanced while the node " + layout.unreachableNode + " is unreachable."
                            : "The next move waits for a retry, or for a node to erase a former replica.");
        } else if (layout.leaderMoves > 0) {
            return "Leaderships are being transferred.";
        } else if (layout.limits.leaderMoves() > 0 && !leaders.isBalanced()) {
            return "Nodes lead " + leaders.range() + " shards. The next transfer waits for a retry.";
        }
        return null;
    }
}
