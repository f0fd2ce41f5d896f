package io.murmuration.sharding.node;

import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.spi.Ancestry;

/**
 * What one of this node's replicas has said about itself.
 *
 * @param confirmed whether it served a linearizable read just before, so that its status is not stale
 */
record Inspection(Status status, Ancestry ancestry, boolean confirmed) {

    boolean votes() {
        return status.replicaRole().votes();
    }

    boolean isHalted() {
        return status.replicaRole().isHalted();
    }

    /** Whether it has stopped because this node's release cannot use its data. */
    boolean isIncompatible() {
        return status.replicaRole() == ReplicaRole.STOPPED
                && RefusalCause.of(status.problem()) == RefusalCause.INCOMPATIBLE_RELEASE;
    }

    /** Whether it runs a log, so that the status describes its own group. */
    boolean participates() {
        return status.replicaRole().participates();
    }

    /** Whether its group lists this node's name as a voter, but under another incarnation. */
    boolean isReplacement() {
        return (status.replicaRole() == ReplicaRole.WAITING || status.replicaRole() == ReplicaRole.LEARNER)
                && status.members().contains(status.node());
    }

    /** Whether it leads, outside a change of voters. */
    boolean isSettledLeader() {
        return status.replicaRole() == ReplicaRole.LEADER
                && status.last() > 0
                && status.outgoing().isEmpty()
                && status.members().contains(status.node());
    }
}
