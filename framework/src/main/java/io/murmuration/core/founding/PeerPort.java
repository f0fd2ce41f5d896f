package io.murmuration.core.founding;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import java.util.List;

/** What a {@link PeerMonitor} or a {@link HaltedReplica} has its shell do. */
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
     * Has the own Log, if it leads, tell a node that is not a member who the members are.
     *
     * @param peer that node
     */
    void describe(Peer peer);

    /**
     * Passes to the own Log what a leader of this group has said to a node that it does not count as a member.
     *
     * @param from the leader
     * @param message what it has said
     */
    void described(Peer from, FoundingRpc.Leads message);

    /**
     * Reports the nodes that belong to another group of this name.
     *
     * @param notices all current ones
     */
    void otherGroups(List<Notice> notices);

    /**
     * Stops the replica, which is then to run as a {@link HaltedReplica}.
     *
     * @param halt the reason
     */
    void halt(Halt halt);

    /**
     * Passes to the own Log that a member has reported the deletion of the group.
     *
     * @param index the index of the deletion
     */
    void deleted(long index);
}
