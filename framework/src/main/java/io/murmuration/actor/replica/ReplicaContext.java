package io.murmuration.actor.replica;

import io.murmuration.GroupSettings;
import io.murmuration.actor.Wire;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Rpc;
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
        NodeMemoryBudget memory,
        OutboundRoutes routes) {
    /**
     * An envelope for a message of this replica.
     *
     * @param body the message
     * @return the message with the group's id and this node's identity
     */
    public Wire wire(Rpc body) {
        return new Wire(id, self, body);
    }

    /** The same with another content of the journal. */
    public ReplicaContext with(Recovered other) {
        return new ReplicaContext(group, id, self, settings, other, memory, routes);
    }

    /**
     * Whether a message belongs to this group.
     *
     * @param wire a received message
     * @return false if it is of another group under the same name
     */
    boolean concerns(Wire wire) {
        return id.equals(wire.group());
    }
}
