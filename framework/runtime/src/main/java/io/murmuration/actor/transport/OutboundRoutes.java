package io.murmuration.actor.transport;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.core.model.Members;
import java.util.Collection;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Addresses one group's actors on other nodes. The paths are fixed and have no uid, so the same reference reaches a
 * restarted peer. Messages to a node whose address is not known yet are dropped, as any message may be. Local actors
 * are reachable through {@code ReplicaRefs} as well as through these routes.
 */
public interface OutboundRoutes {
    /** Sends a message of a driver. */
    default void send(Endpoint endpoint, String node, Wire wire) {
        RemoteSender sender = switch (endpoint) {
            case GROUP -> group(node);
            case ELECTION -> election(node);
            case ELECTION_BATCHED -> message -> beat(node, message);
            case LOG -> log(node);
            case MACHINE -> machine(node);
            case SNAPSHOTS -> snapshots(node);
            case GATEWAY -> gateway(node);
            case TOMBSTONES -> tombstones(node);
        };
        sender.tell(wire);
    }

    /** Sends a heartbeat or a heartbeat reply, which may be batched with those of other groups. */
    default void beat(String node, Wire wire) {
        election(node).tell(wire);
    }

    /** Registers the local receiver of this group's batched heartbeats. */
    default void runs(ActorRef<ElectionMessage> election) {}

    /**
     * Whether {@link #rely} has any effect, which a group needs to become quiescent.
     *
     * @return whether this node monitors other nodes
     */
    default boolean watchesNodes() {
        return false;
    }

    /**
     * Sets the nodes whose silence is reported to the replica's election actor.
     *
     * @param nodes the nodes; empty for none
     */
    default void rely(Collection<String> nodes) {}

    /**
     * Sets the nodes whose process exit is reported to a local actor of the group.
     *
     * @param who the replica's election actor, or a client's Gateway
     * @param nodes the nodes; empty for none
     */
    default void near(ActorRef<? super ElectionMessage.Gone> who, Collection<String> nodes) {}

    /**
     * Reports that the replica cannot be stopped because part of it hangs.
     *
     * @param why a sentence that states what hangs and the remedy
     */
    default void stuck(String why) {}

    /** The nodes that have announced their address to this process, or are reachable in its cluster. */
    default Collection<String> runningNodes() {
        return List.of();
    }

    /** The nodes whose addresses are known. */
    default Collection<String> nodes() {
        return List.of();
    }

    /** Addresses a node's election actor. */
    RemoteSender election(String node);

    /** Addresses a node's log actor. */
    RemoteSender log(String node);

    /** Addresses a node's state machine actor. */
    RemoteSender machine(String node);

    /** Addresses a node's Gateway. */
    RemoteSender gateway(String node);

    /** Addresses a node's snapshot actor. */
    RemoteSender snapshots(String node);

    /**
     * Sends a message that reaches a node's Gateway even if that node has restarted and not contacted this one since.
     * Artery drops ordinary messages to a node that left the cluster until the new process has sent one.
     */
    default void introduce(String node, Wire wire) {
        gateway(node).tell(wire);
    }

    /** Addresses a node's GroupActor. */
    RemoteSender group(String node);

    /**
     * Sends the known addresses of the group's members to a node's Gateway, since a client may be in another cluster.
     */
    default void guide(String node, Members members) {
        // Fixed routes have no addresses to send.
    }

    /**
     * Records the address that a node without a replica reports for itself. Other sources take precedence.
     *
     * @param address its {@code host:port}
     */
    default void learnAddress(String node, String address) {
        // Fixed routes do not change.
    }

    /** Addresses a node's {@code TombstoneActor}. */
    default RemoteSender tombstones(String node) {
        return wire -> {};
    }
}
