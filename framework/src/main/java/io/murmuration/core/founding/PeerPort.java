package io.murmuration.core.founding;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import java.util.List;

/** Performs the effects of a {@link PeerMonitor} or a {@link HaltedReplica}. */
public interface PeerPort {

    /**
     * Sends to another node's GroupActor.
     *
     * @param node the node
     * @param rpc the message
     */
    void send(String node, FoundingRpc rpc);

    /**
     * Asks a node whether it holds this group's tombstone.
     *
     * @param node the node
     */
    void askIfDeleted(String node);

    /**
     * Asks this node's Log, if it leads, to send the configuration to a non-member.
     *
     * @param peer that node
     */
    void describe(Peer peer);

    /**
     * Passes to this node's Log the configuration that a leader of this group sent to it as a non-member.
     *
     * @param from the leader
     * @param message the leader's message
     */
    void described(Peer from, FoundingRpc.Leads message);

    /**
     * Reports the nodes that belong to another group of this name.
     *
     * @param notices all current ones
     */
    void otherGroups(List<Notice> notices);

    /**
     * Stops the replica, which then runs as a {@link HaltedReplica}.
     *
     * @param halt the reason
     */
    void halt(Halt halt);

    /**
     * Tells this node's Log that a member has reported the deletion of the group.
     *
     * @param index the index of the deletion
     */
    void deleted(long index);
}
