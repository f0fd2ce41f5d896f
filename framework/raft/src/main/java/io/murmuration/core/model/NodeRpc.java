package io.murmuration.core.model;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Messages between nodes that are not routed to a single group. */
public sealed interface NodeRpc extends Rpc {
    /**
     * A batch of heartbeats or heartbeat responses of several groups. With batching, many groups cost few more messages
     * than one.
     *
     * @param beats at least one
     */
    record Beats(List<Beat> beats) implements NodeRpc {
        /** Copies the list. */
        public Beats {
            beats = List.copyOf(beats);
        }
    }

    /**
     * Messages of any groups for one node, which travel in one frame. The transport packs and unpacks it, so no core
     * sees one.
     *
     * @param parts in the order in which they were sent
     */
    record Bundle(List<Part> parts) implements NodeRpc {
        /** Copies the list. */
        public Bundle {
            parts = List.copyOf(parts);
        }
    }

    /**
     * One message of a {@link Bundle}, with its envelope.
     *
     * @param path the receiving actor, such as {@code orders/log}
     * @param group the group's id, or null if the sender does not know it
     * @param from the sender
     * @param body any message except a bundle
     */
    record Part(String path, @Nullable UUID group, Peer from, Rpc body) {}

    /** Signals that this node is alive. Sent every T/5 to each node with which it shares quiescent groups. */
    record Awake() implements NodeRpc {}

    /**
     * A group has stopped or is restarting on this node. Its other replicas must no longer treat this node's liveness
     * as that of the replica.
     *
     * @param name the group's name
     */
    record Left(String name) implements NodeRpc {}

    /**
     * Announces this node's address and the port on which it accepts links. A node that connects must present the
     * sender's incarnation, which identifies this run of the process.
     *
     * @param address the {@code host:port} of its Artery transport
     * @param port the port for links; 0 if the node accepts none and only announces its address
     */
    record LinkAt(String address, int port) implements NodeRpc {}

    /**
     * One group's part of {@link Beats}.
     *
     * @param name the group's name, by which it is found on the receiving node
     * @param group the group's id
     * @param incarnation the sender's incarnation in that group
     * @param message a heartbeat or a heartbeat response
     */
    record Beat(String name, UUID group, UUID incarnation, ElectionRpc message) {}

    /**
     * Asks whether a node holds the tombstone of a group that it need not run. The envelope names the group's id.
     * Answered with {@link FoundingRpc.Deleted}, or not at all.
     *
     * @param name the group's name
     */
    record IsDeleted(String name) implements NodeRpc {}
}
