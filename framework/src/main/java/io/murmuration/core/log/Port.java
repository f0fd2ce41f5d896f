package io.murmuration.core.log;

/** Performs the effects of a {@link ReplicatedLog}, with one method for each {@link Effect}. */
public interface Port {
    /**
     * Sends to another node's Log.
     *
     * @param effect the node and the message
     */
    void send(Effect.Send effect);

    /**
     * Sends to a Gateway on this or another node.
     *
     * @param effect the node and the message
     */
    void answer(Effect.Answer effect);

    /**
     * Hands a record to the Store, whose {@code Written} comes back as {@link ReplicatedLog#written}.
     *
     * @param effect the record
     */
    void write(Effect.Write effect);

    /**
     * Answers Election's fence.
     *
     * @param effect the log's position at the fence
     */
    void fenced(Effect.Fenced effect);

    /**
     * Tells Election of a higher term.
     *
     * @param effect the term
     */
    void termSeen(Effect.TermSeen effect);

    /**
     * Tells Election that the leader has sent a message.
     *
     * @param effect the term and the leader
     */
    void leaderHeard(Effect.LeaderHeard effect);

    /**
     * Tells Election that the configuration has changed.
     *
     * @param effect the members
     */
    void membersChanged(Effect.MembersChanged effect);

    /**
     * Asks Election to confirm a read.
     *
     * @param effect the read
     */
    void confirmRead(Effect.ConfirmRead effect);

    /**
     * Answers Election's health probe.
     *
     * @param effect the position
     */
    void logHealth(Effect.LogPulse effect);

    /**
     * Tells Election about a leadership transfer.
     *
     * @param effect the step
     */
    void transferStep(Effect.HandOver effect);

    /**
     * Passes entries to this node's Machine.
     *
     * @param effect the next committed entries
     */
    void committed(Effect.Committed effect);

    /**
     * Has this node's Snapshots pull a snapshot.
     *
     * @param effect the snapshot and its holder
     */
    void fetch(Effect.Fetch effect);

    /**
     * Passes a snapshot to this node's Machine, whose answer comes back as {@link ReplicatedLog#machineReady}.
     *
     * @param effect the snapshot
     */
    void restore(Effect.Restore effect);

    /**
     * Tells this node's Snapshots that the log is based on a snapshot.
     *
     * @param effect the snapshot's index
     */
    void covered(Effect.Covered effect);

    /**
     * Tells this node's Snapshots that a snapshot was not installed.
     *
     * @param effect the snapshot's index
     */
    void unneeded(Effect.Unneeded effect);

    /**
     * Tells this node's Election that this leader was removed.
     *
     * @param effect the term
     */
    void steppedDown(Effect.SteppedDown effect);

    /**
     * Asks a node for its incarnation.
     *
     * @param effect the node
     */
    void identify(Effect.Identify effect);

    /**
     * Invites a node into the group.
     *
     * @param effect the node
     */
    void invite(Effect.Invite effect);

    /** Asks this node's Snapshots to take a snapshot. */
    void takeSnapshot();

    /** Calls {@link ReplicatedLog#flush} after the messages that are now in the mailbox. */
    void flushSoon();

    /**
     * Logs a warning.
     *
     * @param effect the message
     */
    void warn(Effect.Warn effect);

    /**
     * Tells this node's Election whether it may use a lease.
     *
     * @param effect the term, and whether the lease is suspended
     */
    default void suspendLease(Effect.SuspendLease effect) {}

    /**
     * Sends to the GroupActor of a node that is not a member.
     *
     * @param effect the node and the message
     */
    default void describe(Effect.Describe effect) {}

    /**
     * Stops the replica and erases its data.
     *
     * @param effect the index of the deletion
     */
    default void deleted(Effect.Deleted effect) {}

    /** Tells the Machine whether this node leads. */
    default void leads(Effect.Leads effect) {}

    /** Asks the Machine for a dry run. */
    default void runDry(Effect.RunDry effect) {}

    /** Returns refused entries to the Machine. */
    default void notAppended(Effect.NotAppended effect) {}
}
