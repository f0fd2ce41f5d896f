package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;

/** The operations that a {@link Machine} needs from its actor, with one method for each {@link Effect}. */
public interface Port {
    void ready(long index);

    void applied(long index);

    void answer(String node, ClientRpc message);

    default void unaddressed(long session, Outcome outcome) {}

    /** A failure of the reader must not affect the Machine. */
    void serve(Reader reader, Object state, long applied);

    void watched(Watcher watcher, long number, Told told);

    /** Schedules {@link Machine#slice} after the messages that are already in the mailbox. */
    void continueLater();

    void pulse(long applied);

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

    void warn(String sentence);

    /**
     * Stops this replica.
     *
     * @param cause a {@link FoldFailed} or a {@link Diverged}
     */
    void stop(RuntimeException cause);
}
