package io.murmuration.actor.driver;

import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.Wire;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.MachineRpc;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;

/** The purges in which a replica takes part, on its Machine's thread. Not thread-safe. */
final class ReplicaPurges {
    /** Nobody says when a purge has ended, so the one that was requested longest ago makes room. */
    private static final int PURGES_MAX = 64;

    private record Phase(UUID purge, boolean journal, long index) {}

    private final ReplicaId replica;
    private final Machine<?> core;
    private final ReplicaHost host;
    private final Executor background;
    private final Runnable afterCompaction;
    private final Map<Phase, ReplicaPurge> purges = new LinkedHashMap<>(2, 0.75f, true);

    ReplicaPurges(ReplicaId replica, Machine<?> core, ReplicaHost host, Executor background, Runnable afterCompaction) {
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.background = background;
        this.afterCompaction = afterCompaction;
    }

    void wanted(String node, MachineRpc.PurgeWanted wanted) {
        Wire report = replica.wire(purges.computeIfAbsent(
                        new Phase(wanted.purge(), wanted.journal(), wanted.index()),
                        any -> new ReplicaPurge(core, host, background, afterCompaction, wanted))
                .requested(wanted.floor()));
        if (purges.size() > PURGES_MAX) {
            purges.remove(purges.keySet().iterator().next());
        }
        if (node.equals(replica.self().node())) {
            host.toGateway(report);
        } else {
            host.send(Endpoint.GATEWAY, node, report);
        }
    }

    void ended(PurgeStep.Ended result) {
        purges.values().forEach(purge -> purge.ended(result));
    }
}
