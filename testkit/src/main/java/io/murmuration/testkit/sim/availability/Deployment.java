package io.murmuration.testkit.sim.availability;

import io.murmuration.actor.status.ReadyRule;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.List;

/** The processes of a run, by the numbers of their hosts. A process that is ended here stays down until started. */
public interface Deployment {
    List<? extends EngineGroup> groups();

    void kill(int host);

    /** Begins a graceful shutdown. */
    void shutDown(int host);

    /** Starts the latest release. */
    void start(int host);

    /** Whether a running process has what it needs to take calls, apart from caught-up replicas. */
    default boolean isReady(int host) {
        return true;
    }

    /** The sharded services of a running process. */
    default List<ReadyRule.Service> services(int host) {
        return List.of();
    }

    /** Whether a replica is moving to or from its node. */
    default boolean isMoving(SimNode replica) {
        return false;
    }

    /** Moves the shards of a service off a running node, or lets them return. */
    default void drain(int host, boolean drained) {}
}
