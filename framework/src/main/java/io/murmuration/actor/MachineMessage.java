package io.murmuration.actor;

import io.murmuration.core.apply.HashJob;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Question;
import io.murmuration.core.apply.Watcher;
import io.murmuration.core.model.Entry;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** The messages of a replica's Machine. */
public sealed interface MachineMessage permits MachineMessage.Local, ReplicaRefs, SnapshotsMessage.ToMachine, Wire {
    /** Messages that never leave the node. */
    sealed interface Local extends MachineMessage {}

    /**
     * Committed entries. Each index arrives once, without gaps.
     *
     * @param entries at least one entry
     * @param answering whether this node led when they were committed, so that this Machine replies to the clients
     */
    record Committed(List<Entry> entries, boolean answering) implements Local {
        public Committed {
            entries = List.copyOf(entries);
        }
    }

    /** A health probe. Answered with {@link ElectionMessage.MachinePulse}. */
    record Pulse() implements Local {}

    /**
     * Replaces the state, because Log has installed a snapshot or the Machine had no state. Answered with
     * {@link LogMessage.MachineReady}.
     *
     * @param image the decoded snapshot
     */
    record Restore(Image<?> image) implements Local {}

    /** From Machine to itself: fold the next slice of committed entries. Health probes are answered between slices. */
    record Slice() implements Local {}

    /**
     * Runs a read once {@code index} is applied.
     *
     * @param index the lowest index that must be applied, or 0 to read the current state
     * @param reader receives the state, and completes the caller's result itself
     */
    record Read(long index, Reader reader) implements Local {}

    /**
     * From a background thread: a state has been hashed.
     *
     * @param result the job's result
     */
    record Hashed(HashJob.Result result) implements Local {}

    /**
     * A watcher's request.
     *
     * @param question the request, which names the watcher that gets the reply
     */
    record Watch(Question question) implements Local {}

    /**
     * Removes a watcher.
     *
     * @param watcher the watcher
     */
    record Unwatch(Watcher watcher) implements Local {}

    /** Reads a state. The reader handles a failure of the application's function, which never fails the Machine. */
    @FunctionalInterface
    interface Reader {
        /**
         * Reads the state.
         *
         * @param state the immutable state
         * @param applied the index of the state
         */
        void read(Object state, long applied);
    }

    /**
     * Requests Machine's part of the status.
     *
     * @param replyTo receives a {@link StatusPart.OfMachine}
     */
    record AskStatus(ActorRef<StatusPart> replyTo) implements Local {}
}
