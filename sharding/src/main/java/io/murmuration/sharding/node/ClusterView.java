package io.murmuration.sharding.node;

import io.murmuration.sharding.placement.PlacementMap;
import java.util.Set;

/** What a node's failure detector knows of the other nodes. Only the agent's rounds call it. */
public interface ClusterView {
    /** Another process with this node's name. The older of the two gets the messages for that name. */
    enum Duplicate {
        /** There is none. */
        NONE,
        /** It joined the cluster before this one. */
        OLDER,
        /** It joined after this one. */
        NEWER
    }

    /** {@return the names of the reachable nodes} */
    Set<String> reachable();

    /** {@return which other process that is reachable has this node's name} */
    Duplicate duplicate();

    /** Called in every round, because any node may become the placement leader. */
    default void note(long now) {}

    /** Removes the dead nodes from the cluster. Called on the placement leader. */
    default void downDead(PlacementMap map, long now) {}
}
