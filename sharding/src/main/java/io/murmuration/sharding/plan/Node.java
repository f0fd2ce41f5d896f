package io.murmuration.sharding.plan;

import io.murmuration.sharding.plan.NodeInfo.Availability;
import java.util.ArrayList;
import java.util.List;

/** A node during one call of the planner. Its counts are those that it will have once all steps are complete. */
final class Node {
    final String name;
    final Zone zone;
    final Availability availability;
    final boolean avoidsLeadership;

    /** The shards from which balancing may take this node's replica. */
    final List<Shard> movable = new ArrayList<>();

    /** The shards from which balancing may take this node's leadership. */
    final List<Shard> led = new ArrayList<>();

    int replicas;
    int leaders;
    int replicaMoves;
    /** How many of its leaderships are still on their way to it. */
    int arriving;
    /** Whether one of its lost replicas is being refilled. */
    boolean refills;

    Node(NodeInfo info, Zone zone) {
        this.name = info.name();
        this.zone = zone;
        this.availability = info.availability();
        this.avoidsLeadership = info.avoidsLeadership();
    }

    boolean isUp() {
        return availability == Availability.UP;
    }

    boolean isDraining() {
        return availability == Availability.DRAINING;
    }

    boolean isUnreachable() {
        return availability == Availability.UNREACHABLE;
    }

    boolean isDead() {
        return availability == Availability.DEAD;
    }

    boolean runs() {
        return isUp() || isDraining();
    }

    boolean mayLead() {
        return isUp() && !avoidsLeadership;
    }
}
