package io.murmuration.core.model;

import java.util.UUID;

/**
 * Messages between the GroupActors of one group name. They bootstrap the group exactly once, admit new nodes, and
 * report forks and deletion.
 */
public sealed interface FoundingRpc extends Rpc {
    /**
     * The incarnation under which a client sends {@link BootstrapProbe}. A leader must not add it as the node's
     * replica, which may be about to take the client's place.
     */
    UUID CLIENT = new UUID(0x636c69656e74L, 0);

    /**
     * The incarnation under which a halted replica repeats {@link GroupExists}. A client must not take it for a member.
     */
    UUID HALTED = new UUID(0x68616c746564L, 0);

    /** Asks whether the receiver has ever taken part in this group. */
    record BootstrapProbe() implements FoundingRpc {}

    /** Replies that the sender has never taken part in the group. Its incarnation is already durable. */
    record Empty(UUID incarnation) implements FoundingRpc {}

    /**
     * Replies that the group exists and that the sender has taken part in it.
     *
     * @param members the current configuration, as far as the sender knows
     * @param founded the initial members, at index 0
     */
    record GroupExists(UUID group, Members members, Members founded) implements FoundingRpc {}

    /**
     * Bootstraps the group. The receiver stores it only if it names the incarnation that the receiver has prepared.
     * Repeated until the receiver replies with {@link GroupExists}.
     */
    record CreateGroup(UUID group, Members members) implements FoundingRpc {}

    /**
     * Tells a node that it has been added to the group, initially as a learner. The node accepts only if it has
     * prepared exactly this incarnation and belongs to no group. It then catches up from entries or a snapshot.
     *
     * @param founded the initial members, at index 0
     */
    record Invited(UUID group, Members founded, Peer you) implements FoundingRpc {}

    /**
     * From a leader that a quorum follows, to a node that is not a member of its group.
     *
     * @param members its committed configuration
     * @param commit the last committed entry
     * @param lineage the leaderships that the leader knows of
     */
    record Leads(UUID group, Members members, EntryId commit, Lineage lineage) implements FoundingRpc {}

    /**
     * The sender has halted because the log has forked. Repeated to all members while it remains halted.
     *
     * @param branch the nonce of the leadership that wrote its entry at the fork, or {@link Epoch#NO_NONCE}
     */
    record Forked(Halt.Fork fork, EntryId last, long branch) implements FoundingRpc {}

    /**
     * The deletion of a group is committed.
     *
     * @param index the index of the entry that deleted it
     */
    record Deleted(UUID group, long index) implements FoundingRpc {}

    /**
     * Takes the place of both {@link BootstrapProbe} and {@link Empty} on a node that holds a restored backup and no
     * group yet, so that it never counts toward the bootstrap of an empty group.
     *
     * @param incarnation the sender's incarnation, which is durable
     */
    record HoldsBackup(UUID incarnation, long origin) implements FoundingRpc {}

    /**
     * Replies to a member of a group that the sender's group has replaced through a recovery.
     *
     * @param members the current configuration of the sender's group
     */
    record Supersedes(UUID predecessor, Members members) implements FoundingRpc {}
}
