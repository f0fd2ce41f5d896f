package io.murmuration.core.log;

/** Performs the effects of a {@link ReplicatedLog}, with one method for each {@link Effect}. */
public interface Port {
    /** Sends to another node's Log. */
    void send(Effect.Send effect);

    /** Sends to a Gateway on this or another node. */
    void answer(Effect.Answer effect);

    /** Hands a record to the Store, whose {@code Written} comes back as {@link ReplicatedLog#written}. */
    void write(Effect.Write effect);

    /**
     * Answers Election's fence.
     *
     * @param effect the log's position at the fence
     */
    void fenced(Effect.Fenced effect);

    /** Tells Election of a higher term. */
    void termSeen(Effect.TermSeen effect);

    /** Tells Election that the leader has sent a message. */
    void leaderHeard(Effect.LeaderHeard effect);

    /** Tells Election that the configuration has changed. */
    void membersChanged(Effect.MembersChanged effect);

    /** Asks Election to confirm a read. */
    void confirmRead(Effect.ConfirmRead effect);

    /** Answers Election's health probe. */
    void logHealth(Effect.LogPulse effect);

    /** Tells Election about a leadership transfer. */
    void transferStep(Effect.HandOver effect);

    /** Passes entries to this node's Machine. */
    void committed(Effect.Committed effect);

    /**
     * Has this node's Snapshots pull a snapshot.
     *
     * @param effect the snapshot and its holder
     */
    void fetch(Effect.Fetch effect);

    /** Passes a snapshot to this node's Machine, whose answer comes back as {@link ReplicatedLog#machineReady}. */
    void restore(Effect.Restore effect);

    /** Tells this node's Snapshots that the log is based on a snapshot. */
    void covered(Effect.Covered effect);

    /** Tells this node's Snapshots that a snapshot was not installed. */
    void unneeded(Effect.Unneeded effect);

    /** Tells this node's Election that this leader was removed. */
    void steppedDown(Effect.SteppedDown effect);

    /** Asks a node for its incarnation. */
    void identify(Effect.Identify effect);

    /** Invites a node into the group. */
    void invite(Effect.Invite effect);

    /** Asks this node's Snapshots to take a snapshot. */
    void takeSnapshot();

    /** Calls {@link ReplicatedLog#flush} after the messages that are now in the mailbox. */
    void flushSoon();

    /** Logs a warning. */
    void warn(Effect.Warn effect);

    /**
     * Tells this node's Election whether it may use a lease.
     *
     * @param effect the term, and whether the lease is suspended
     */
    default void suspendLease(Effect.SuspendLease effect) {}

    /** Sends to the GroupActor of a node that is not a member. */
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
