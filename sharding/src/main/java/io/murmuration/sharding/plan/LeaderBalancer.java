package io.murmuration.sharding.plan;

import io.murmuration.sharding.Placement.MoveKind;
import java.util.ArrayList;
import java.util.List;

/** Takes leaderships off draining nodes, and balances the leader counts of the nodes that may lead. */
final class LeaderBalancer extends Balancer {
    /** A node takes one more leadership at a time for each this many that it has, so a large share arrives soon. */
    private static final int LED_PER_ARRIVAL = 8;

    private final Layout layout;
    private final int shareLow;
    private final int shareHigh;

    static LeaderBalancer of(Layout layout) {
        List<Node> nodes = new ArrayList<>(layout.up);
        // A refill keeps the node's disk and heap busy, which would delay the commands that it leads.
        nodes.removeIf(node -> !node.mayLead() || node.refills);
        for (Shard shard : layout.shards) {
            Node leader = shard.leader;
            if (leader != null && shard.problem != Problem.NO_QUORUM) {
                if (leader.isDraining()) {
                    evacuate(layout, shard, leader);
                } else {
                    leader.led.add(shard);
                }
            }
        }
        return new LeaderBalancer(layout, nodes);
    }

    private LeaderBalancer(Layout layout, List<Node> nodes) {
        super(nodes);
        this.layout = layout;
        double mean = nodes.stream().mapToInt(node -> node.leaders).average().orElse(0);
        shareLow = (int) Math.floor(mean);
        shareHigh = (int) Math.ceil(mean);
    }

    private static void evacuate(Layout layout, Shard shard, Node leader) {
        Node best = null;
        for (Node voter : shard.voters) {
            if (voter.mayLead() && shard.isLive(voter) && (best == null || voter.leaders < best.leaders)) {
                best = voter;
            }
        }
        if (best != null && !shard.busy && layout.mayMoveLeader()) {
            layout.start(shard, MoveKind.LEADER, leader, best);
        }
    }

    @Override
    int count(Node node) {
        return node.leaders;
    }

    @Override
    int shareLow(Node node) {
        return shareLow;
    }

    @Override
    int shareHigh(Node node) {
        return shareHigh;
    }

    @Override
    boolean allows(Node from, Node to) {
        for (Shard shard : from.led) {
            if (canLead(shard, to)) {
                return true;
            }
        }
        return false;
    }

    @Override
    boolean move(Node from, Node to) {
        // A node that has just started runs cold code, and only leading shows whether it is fit for more.
        if (to.arriving > (to.leaders - to.arriving) / LED_PER_ARRIVAL) {
            return false;
        }
        for (Shard shard : from.led) {
            if (!shard.busy && canLead(shard, to)) {
                layout.start(shard, MoveKind.LEADER, from, to);
                return true;
            }
        }
        return false;
    }

    private static boolean canLead(Shard shard, Node node) {
        return shard.voters.contains(node) && shard.isLive(node);
    }

    @Override
    boolean withinLimit() {
        return layout.mayMoveLeader();
    }

    @Override
    boolean idle() {
        return layout.leaderMoves == 0 && layout.replicaMoves == 0;
    }
}
