package io.murmuration.actor.driver;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Rpc;
import java.util.UUID;

/**
 * Identifies a replica in its messages.
 *
 * @param id the group's id, which differs between groups of the same name
 */
public record ReplicaId(String group, UUID id, Peer self) {
    /** Wraps a message of this replica. */
    public Wire wire(Rpc body) {
        return new Wire(id, self, body);
    }

    /** Whether a message belongs to this group, and not to another one of the same name. */
    boolean owns(Wire wire) {
        return id.equals(wire.group());
    }

    /** Sends a message to the state machines of the other members. */
    void sendToMachines(ReplicaHost host, Members members, MachineRpc message) {
        Wire wire = wire(message);
        members.everyone()
                .map(Peer::node)
                .filter(node -> !node.equals(self.node()))
                .distinct()
                .forEach(node -> host.send(Endpoint.MACHINE, node, wire));
    }

    /** The wall-clock time that the voters agree on. */
    long agreedMillis(ReplicaHost host, Members members, long now) {
        return host.clocks().agreed(group, members, self.node(), host.millis(), now);
    }

    /** The start of the prefix of a log line. */
    String label() {
        return group + "/" + self.node();
    }
}
