package io.murmuration.sharding.plan;

import io.murmuration.sharding.Placement.MoveKind;

/** Balances replica counts, by moves that keep each shard spread evenly over the zones. */
final class ReplicaBalancer extends Balancer {
    private final Layout layout;
    private int movable;

    ReplicaBalancer(Layout layout) {
        super(layout.up);
        this.layout = layout;
        for (Shard shard : layout.shards) {
            if (shard.problem == null) {
                for (Node voter : shard.voters) {
                    voter.movable.add(shard);
                    int inZone = shard.staying(voter.zone);
                    voter.zone.canGive |= inZone > voter.zone.fewest;
                    voter.zone.replicasAtLimit += inZone == voter.zone.most ? 1 : 0;
                }
                movable++;
            }
        }
    }

    @Override
    int count(Node node) {
        return node.replicas;
    }

    @Override
    int shareLow(Node node) {
        return node.zone.shareLow;
    }

    @Override
    int shareHigh(Node node) {
        return node.zone.shareHigh;
    }

    @Override
    boolean allows(Node from, Node to) {
        if (zonesAllow(from.zone, to.zone)) {
            for (Shard shard : from.movable) {
                if (staysSpread(shard, from, to)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Prefers a follower's replica, whose removal does not interrupt the shard. */
    @Override
    boolean move(Node from, Node to) {
        if (!layout.hasCapacity(from) || !layout.hasCapacity(to) || !zonesAllow(from.zone, to.zone)) {
            return false;
        }
        Shard chosen = null;
        for (Shard shard : from.movable) {
            if (!shard.busy && !shard.bars(to) && staysSpread(shard, from, to)) {
                chosen = shard;
                if (shard.leader != from) {
                    break;
                }
            }
        }
        if (chosen != null) {
            layout.start(chosen, MoveKind.REPLICA, from, to);
        }
        return chosen != null;
    }

    /** Saves looking at every shard when a zone is at one of its bounds in all of them. */
    private boolean zonesAllow(Zone from, Zone to) {
        return from == to || (from.canGive && to.replicasAtLimit < movable * to.most);
    }

    private static boolean staysSpread(Shard shard, Node from, Node to) {
        return !shard.voters.contains(to)
                && (from.zone == to.zone || shard.staying(from.zone) > shard.staying(to.zone));
    }

    @Override
    boolean withinLimit() {
        return layout.mayMoveReplica();
    }

    @Override
    boolean idle() {
        return layout.replicaMoves == 0;
    }
}
