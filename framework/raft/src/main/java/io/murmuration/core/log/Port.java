package io.murmuration.core.log;

/** Performs the effects of a {@link ReplicatedLog}, with one method for each {@link Effect}. */
public interface Port {
    void send(Effect.Send effect);

    void answer(Effect.Answer effect);

    /** Hands a record to the Store, whose {@code Written} comes back as {@link ReplicatedLog#written}. */
    void write(Effect.Write effect);

    void read(Effect.Read effect);

    void fenced(Effect.Fenced effect);

    void termSeen(Effect.TermSeen effect);

    void leaderHeard(Effect.LeaderHeard effect);

    void membersChanged(Effect.MembersChanged effect);

    void confirmRead(Effect.ConfirmRead effect);

    void logHealth(Effect.LogPulse effect);

    void transferStep(Effect.HandOver effect);

    void committed(Effect.Committed effect);

    void fetch(Effect.Fetch effect);

    /** Passes a snapshot to this node's Machine, whose answer comes back as {@link ReplicatedLog#machineReady}. */
    void restore(Effect.Restore effect);

    void covered(Effect.Covered effect);

    void unneeded(Effect.Unneeded effect);

    void steppedDown(Effect.SteppedDown effect);

    void identify(Effect.Identify effect);

    void invite(Effect.Invite effect);

    void takeSnapshot();

    /** Calls {@link ReplicatedLog#flush} after the messages that are now in the mailbox. */
    void flushSoon();

    void warn(Effect.Warn effect);

    /**
     * Tells this node's Election whether it may use a lease.
     *
     * @param effect the term, and whether the lease is suspended
     */
    default void suspendLease(Effect.SuspendLease effect) {}

    /** Sends to the GroupActor of a node that is not a member. */
    default void describe(Effect.Describe effect) {}

    default void askLearner(Effect.AskLearner effect) {}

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

    /** Tells the Machine to drop what it holds for dry runs. */
    default void endDryRuns(Effect.EndDryRuns effect) {}

    /** Returns refused entries to the Machine. */
    default void notAppended(Effect.NotAppended effect) {}

    /** Lets other downloads replace that of an outdated snapshot. */
    default void outdated(Effect.Outdated effect) {}

    /** Passes a slice of the log to its reader. */
    default void archive(Effect.Archive effect) {}
}
