package io.murmuration.testkit.sim.node;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.dispatch.NodeTimers;
import io.murmuration.actor.gateway.BusyGroups;
import io.murmuration.core.client.Crowd;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.List;

/** Runs the {@link BusyGroups} of a process. Not thread-safe. */
final class SimBatching implements NodeTimers {
    /**
     * Runs have few groups and callers, so only one process in three has the limits of production, beginning with the
     * first node's. The others form rounds, or also take turns, from a few commands on.
     */
    private static final List<BusyGroups.Limits> LIMITS =
            List.of(new BusyGroups.Limits(2, 8, 2), BusyGroups.Limits.of(16), new BusyGroups.Limits(16, 256, 2));

    /** Every event needs a replica, so the first one represents the whole node. */
    private final SimNode first;

    private final BusyGroups groups;

    SimBatching(SimHost host) {
        this.first = host.nodes().get(0);
        BusyGroups.Limits limits = LIMITS.get(Math.floorMod(host.number() + host.process(), LIMITS.size()));
        this.groups = new BusyGroups(limits, host.timeout(), this);
    }

    Crowd member(Runnable flush) {
        return groups.member(flush);
    }

    @Override
    public long nanos() {
        return first.nanos();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        // Time must pass, even on a clock that runs slow.
        long delay = Math.max(delayNanos, 50 * FaultProfile.MICRO);
        first.environment().postLater(first, ActorKind.CALLER, delay, new GatewayMessage.Task("batching", task));
    }
}
