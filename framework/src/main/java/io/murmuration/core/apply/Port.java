package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;

/** The operations that a {@link Machine} needs from its actor, with one method for each {@link Effect}. */
public interface Port {
    /**
     * Tells Log that this Machine has started.
     *
     * @param index the last index that its state includes
     */
    void ready(long index);

    /**
     * Reports progress to Log, which may then send more entries.
     *
     * @param index the last applied index
     */
    void applied(long index);

    /**
     * Sends a response to a Gateway.
     *
     * @param message the response, which identifies the Gateway instance
     */
    void answer(String node, ClientRpc message);

    /** Performs {@link Effect.Unaddressed}. */
    default void unaddressed(long session, Outcome outcome) {}

    /**
     * Runs a read. A failure of the reader must not affect the Machine.
     *
     * @param applied the last index that the state includes
     */
    void serve(Reader reader, Object state, long applied);

    /** Sends a response to a watcher. */
    void watched(Watcher watcher, long number, Told told);

    /** Schedules {@link Machine#slice} after the messages that are already in the mailbox. */
    void continueLater();

    /**
     * Responds to Election's health probe.
     *
     * @param applied the last applied index
     */
    void pulse(long applied);

    /**
     * Logs that a reply could not be encoded.
     *
     * @param index the index of the command, which took effect
     * @param cause the codec's exception
     */
    void replyLost(long index, String command, Throwable cause);

    /** Encodes and stores a snapshot, and then calls {@link Machine#snapshotEnded}. */
    void take(Image<?> image);

    /**
     * Like {@link #take}, but while folding is paused. Call {@link Machine#snapshotEncoded} to resume before the
     * snapshot is stored.
     */
    default void takePaused(Image<?> image) {
        take(image);
    }

    /**
     * Sends this replica's outcome hash to the Machines of all other members.
     *
     * @param members the configuration at that index
     */
    void report(OutcomeHash hash, Members members);

    /** Runs a job in the background, and then calls {@link Machine#hashed}. */
    default void hash(HashJob job) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot hash states.");
    }

    /** Ends the running job early, if possible. */
    default void cancelHash() {}

    /** Sends a report to the Gateway that compares states. */
    default void reportHash(String node, MachineRpc.HashReport report) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot hash states.");
    }

    /**
     * Logs a warning for the operator.
     *
     * @param sentence the problem and its remedy
     */
    void warn(String sentence);

    /**
     * Stops this replica.
     *
     * @param cause a {@link FoldFailed} or a {@link Diverged}
     */
    void stop(RuntimeException cause);
}
