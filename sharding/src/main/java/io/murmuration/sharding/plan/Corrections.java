package io.murmuration.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.murmuration.sharding.Placement.MoveKind;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans the steps that correct a shard's {@link Problem}. Each step removes a defect and adds none, so they end. Only a
 * shard with a quorum gets one, and a live voter is removed without a replacement only if all voters are live.
 */
final class Corrections {
    /** Bounds the search when most shards wait for the same few nodes. */
    private static final int POSTPONED_MAX = 500;

    private final Layout layout;
    private int postponed;

    private Corrections(Layout layout) {
        this.layout = layout;
    }

    /** Plans as many corrections as the limits allow, and returns whether that was all that are possible now. */
    static boolean plan(Layout layout) {
        List<Shard> shards = layout.shards.stream()
                .filter(shard -> shard.problem != null && !shard.busy)
                .sorted(Comparator.comparingInt(shard -> urgency(shard, layout)))
                .toList();
        Corrections corrections = new Corrections(layout);
        for (Shard shard : shards) {
            if (!layout.mayMoveReplica() || corrections.postponed == POSTPONED_MAX) {
                return false;
            }
            corrections.correct(shard);
        }
        return corrections.postponed == 0;
    }

    /** Shards that lack replicas come first, and among them those that lack the most. */
    private static int urgency(Shard shard, Layout layout) {
        Problem problem = requireNonNull(shard.problem);
        return problem.compareTo(Problem.TOO_FEW_VOTERS) <= 0
                ? Math.min(0, shard.liveVoters() - layout.replicationFactor)
                : problem.compareTo(Problem.TOO_FEW_VOTERS);
    }

    private void correct(Shard shard) {
        boolean surplus = shard.voters.size() > layout.replicationFactor;
        switch (requireNonNull(shard.problem)) {
            case LOST_DISK -> {
                Node lost = requireNonNull(shard.voter(shard::lostDisk));
                if (surplus) {
                    start(shard, MoveKind.REPLICA, lost, null);
                } else if (lost.isUp() || !replace(shard, lost)) {
                    start(shard, MoveKind.REPAIR, null, lost);
                }
            }
            case DEAD_VOTER -> remove(shard, requireNonNull(shard.voter(Node::isDead)), surplus);
            case TOO_FEW_VOTERS -> replace(shard, null);
            case DRAINING_VOTER ->
                remove(
                        shard,
                        requireNonNull(shard.voter(Node::isDraining)),
                        surplus && shard.liveVoters() == shard.voters.size());
            case TOO_MANY_VOTERS -> start(shard, MoveKind.REPLICA, mostCrowded(shard), null);
            case CROWDED_ZONE -> {
                if (layout.isStable()) {
                    spread(shard);
                }
            }
            case UNKNOWN_VOTERS, NO_QUORUM, UNREACHABLE_VOTER -> {}
        }
    }

    private void remove(Shard shard, Node voter, boolean surplus) {
        if (surplus) {
            start(shard, MoveKind.REPLICA, voter, null);
        } else {
            replace(shard, voter);
        }
    }

    /** Returns false if no node can take the replica. */
    private boolean replace(Shard shard, @Nullable Node from) {
        Node to = target(shard);
        if (to != null) {
            start(shard, MoveKind.REPLICA, from, to);
        }
        return to != null;
    }

    private void spread(Shard shard) {
        Node from = mostCrowded(shard);
        Node to = target(shard);
        if (to != null && shard.staying(to.zone) + 1 < shard.staying(from.zone)) {
            start(shard, MoveKind.REPLICA, from, to);
        }
    }

    private static Node mostCrowded(Shard shard) {
        return shard.voters.stream()
                .max(Comparator.<Node>comparingInt(voter -> shard.staying(voter.zone))
                        .thenComparingInt(voter -> voter.replicas)
                        .thenComparing(voter -> voter != shard.leader))
                .orElseThrow();
    }

    /**
     * Returns the emptiest node in the zones that have the fewest of the shard's replicas. If that node is at its
     * limit, another is chosen only if it will not have to pass a replica on later.
     */
    private @Nullable Node target(Shard shard) {
        Node best = null;
        Node free = null;
        int fewest = Integer.MAX_VALUE;
        for (Node node : layout.up) {
            int staying = shard.staying(node.zone);
            if (staying > fewest || shard.voters.contains(node) || shard.bars(node)) {
                continue;
            }
            if (staying < fewest) {
                fewest = staying;
                best = null;
                free = null;
            }
            if (best == null || node.replicas < best.replicas) {
                best = node;
            }
            if (layout.hasCapacity(node) && (free == null || node.replicas < free.replicas)) {
                free = node;
            }
        }
        return best != null && free != null && (free.replicas == best.replicas || free.replicas < free.zone.shareLow)
                ? free
                : best;
    }

    private void start(Shard shard, MoveKind kind, @Nullable Node from, @Nullable Node to) {
        if (layout.hasCapacity(from) && layout.hasCapacity(to)) {
            layout.start(shard, kind, from, to);
        } else {
            postponed++;
        }
    }
}
