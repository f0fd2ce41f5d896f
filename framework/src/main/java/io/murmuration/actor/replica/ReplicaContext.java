package io.murmuration.actor.replica;

import io.murmuration.GroupSettings;
import io.murmuration.actor.driver.MemoryBudget;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import java.util.UUID;

/**
 * What Election, Log and Machine of one replica are started with.
 *
 * @param group the group's name
 * @param id the group's id
 * @param self this node in this life of its disk
 * @param settings the group's settings
 * @param recovered what the Store read from the journal
 * @param memory what all groups of this node share
 * @param routes how other nodes are reached
 */
public record ReplicaContext(
        String group,
        UUID id,
        Peer self,
        GroupSettings settings,
        Recovered recovered,
        MemoryBudget memory,
        OutboundRoutes routes) {
    public ReplicaId replica() {
        return new ReplicaId(group, id, self);
    }

    /** The same with another content of the journal. */
    public ReplicaContext with(Recovered other) {
        return new ReplicaContext(group, id, self, settings, other, memory, routes);
    }
}
