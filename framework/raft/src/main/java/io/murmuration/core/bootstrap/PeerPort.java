package io.murmuration.core.bootstrap;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import java.util.List;

/** Performs the effects of a {@link PeerMonitor} or a {@link HaltedReplica}. */
public interface PeerPort {

    /** Sends to another node's GroupActor. */
    void send(String node, FoundingRpc rpc);

    /** Tells this node's Gateway of voters that the log lacks, which can relay its requests. */
    default void votersReported(List<String> nodes) {}

    /** Asks a node whether it holds this group's tombstone. */
    void askIfDeleted(String node);

    /** Asks this node's Log, if it leads, to send the configuration to a non-member. */
    void describe(Peer peer);

    /** Passes to this node's Log the configuration that a leader of this group sent to it as a non-member. */
    void described(Peer from, FoundingRpc.Leads message);

    /**
     * Reports what is known of other nodes.
     *
     * @param notices all current ones
     */
    void report(PeerNotices notices);

    /** Halts the replica unless its log reaches an index, or an operator has chosen to keep it. */
    void haltBelow(long index, Halt.Duplicate halt);

    /** Stops the replica, which then runs as a {@link HaltedReplica}. */
    void halt(Halt halt);

    /** Tells this node's Log that a member has reported the deletion of the group. */
    void deleted(long index);
}
