package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;

/** An action that a {@link Machine} asks its actor to perform. Effects must be performed in order. */
public sealed interface Effect {
    /**
     * Performs this effect.
     *
     * @param port the port that performs it
     */
    void to(Port port);

    /**
     * The Machine has started.
     *
     * @param index the last index that its state includes
     */
    record Ready(long index) implements Effect {
        @Override
        public void to(Port port) {
            port.ready(index);
        }
    }

    /**
     * Reports progress to Log, which may then send more entries.
     *
     * @param index the last applied index
     */
    record Progressed(long index) implements Effect {
        @Override
        public void to(Port port) {
            port.applied(index);
        }
    }

    /**
     * Sends a response to a Gateway.
     *
     * @param node the Gateway's node
     * @param message the response
     */
    record Answer(String node, ClientRpc message) implements Effect {
        @Override
        public void to(Port port) {
            port.answer(node, message);
        }
    }

    /**
     * Passes a refusal to Log, because the session table no longer has its Gateway's address.
     *
     * @param session a dropped session
     * @param outcome the refusal of one of its commands
     */
    record Unaddressed(long session, Outcome outcome) implements Effect {
        @Override
        public void to(Port port) {
            port.unaddressed(session, outcome);
        }
    }

    /**
     * Serves a read whose index has been applied.
     *
     * @param reader the read to run
     * @param state the state
     * @param applied the last index that the state includes
     */
    record Serve(Reader reader, Object state, long applied) implements Effect {
        @Override
        public void to(Port port) {
            port.serve(reader, state, applied);
        }
    }

    /**
     * Sends a response to a watcher.
     *
     * @param watcher the watcher
     * @param number the request's number
     * @param told the response
     */
    record Watched(Watcher watcher, long number, Told told) implements Effect {
        @Override
        public void to(Port port) {
            port.watched(watcher, number, told);
        }
    }

    /** Schedules the next slice of committed entries after the messages that are already in the mailbox. */
    record Continue() implements Effect {
        @Override
        public void to(Port port) {
            port.continueLater();
        }
    }

    /**
     * Responds to a health probe.
     *
     * @param applied the last applied index
     */
    record Alive(long applied) implements Effect {
        @Override
        public void to(Port port) {
            port.pulse(applied);
        }
    }

    /**
     * Reports that a command took effect but its reply is lost. Emitted only on the node that answers the client.
     *
     * @param index the index of the command
     * @param command its class
     * @param cause the codec's exception
     */
    record ReplyLost(long index, String command, Throwable cause) implements Effect {
        @Override
        public void to(Port port) {
            port.replyLost(index, command, cause);
        }
    }

    /**
     * Encodes and stores a snapshot in the background while the Machine continues to apply entries. No other snapshot
     * starts until {@link Machine#snapshotEnded} is called, or {@link Machine#snapshotNeedsPause} if the state is
     * mutable.
     *
     * @param image the Machine's complete state
     */
    record Take(Image<?> image) implements Effect {
        @Override
        public void to(Port port) {
            port.take(image);
        }
    }

    /**
     * Like {@link Take}, but no entry is applied until {@link Machine#snapshotEncoded} or
     * {@link Machine#snapshotEnded}.
     *
     * @param image the Machine's complete state
     */
    record TakePaused(Image<?> image) implements Effect {
        @Override
        public void to(Port port) {
            port.takePaused(image);
        }
    }

    /**
     * Sends this replica's outcome hash to the Machines of all other members.
     *
     * @param hash the hash and its index
     * @param members the configuration at that index
     */
    record Report(OutcomeHash hash, Members members) implements Effect {
        @Override
        public void to(Port port) {
            port.report(hash, members);
        }
    }

    /**
     * Runs a job in the background, and passes its result to {@link Machine#hashed}, even if it is cancelled.
     *
     * @param job the job
     */
    record Hash(HashJob job) implements Effect {
        @Override
        public void to(Port port) {
            port.hash(job);
        }
    }

    /** Ends the running {@link Hash} early. */
    record CancelHash() implements Effect {
        @Override
        public void to(Port port) {
            port.cancelHash();
        }
    }

    /**
     * Sends a report to the Gateway that compares states.
     *
     * @param node the Gateway's node
     * @param report the report
     */
    record ReportHash(String node, MachineRpc.HashReport report) implements Effect {
        @Override
        public void to(Port port) {
            port.reportHash(node, report);
        }
    }

    /**
     * Logs a warning for the operator.
     *
     * @param sentence the problem and its remedy
     */
    record Warn(String sentence) implements Effect {
        @Override
        public void to(Port port) {
            port.warn(sentence);
        }
    }

    /**
     * Stops this replica. Always the last effect.
     *
     * @param cause a {@link FoldFailed} or a {@link Diverged}
     */
    record Stop(RuntimeException cause) implements Effect {
        @Override
        public void to(Port port) {
            port.stop(cause);
        }
    }
}
