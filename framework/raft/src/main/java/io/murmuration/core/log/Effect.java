package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An action that a {@link ReplicatedLog} asks its actor to perform. Effects must be performed in order. */
public sealed interface Effect {
    /**
     * Calls the port's method for this effect.
     *
     * @param port performs the effect
     */
    void to(Port port);

    /**
     * A message for another node's Log.
     *
     * @param node the node's name
     * @param message the message
     */
    record Send(String node, LogRpc message) implements Effect {
        @Override
        public void to(Port port) {
            port.send(this);
        }
    }

    /**
     * A message for a node's Gateway.
     *
     * @param node the node's name
     * @param message the message
     */
    record Answer(String node, ClientRpc message) implements Effect {
        @Override
        public void to(Port port) {
            port.answer(this);
        }
    }

    /**
     * Asks the Store for evicted entries. The answer comes back as {@link ReplicatedLog#entriesRead}.
     *
     * @param number identifies the answer
     * @param first the index of the first entry
     * @param last the highest index that the answer may include
     * @param bytesMax limits the answer, which still has at least one entry
     */
    record Read(long number, long first, long last, long bytesMax) implements Effect {
        @Override
        public void to(Port port) {
            port.read(this);
        }
    }

    /**
     * A record for the Store, to be written after all earlier ones.
     *
     * @param sequence the write's sequence number in this Log
     * @param record the record
     * @param preceding metadata to write before it, in the same atomic write
     */
    record Write(long sequence, StoreRecord record, List<StoreRecord> preceding) implements Effect {
        /**
         * A write of one record.
         *
         * @param sequence the write's sequence number in this Log
         * @param record the record
         */
        public Write(long sequence, StoreRecord record) {
            this(sequence, record, List.of());
        }

        /** {@return all records of this write, in order} */
        public List<StoreRecord> records() {
            return preceding.isEmpty()
                    ? List.of(record)
                    : Stream.concat(preceding.stream(), Stream.of(record)).toList();
        }

        /** {@return the record, which must be an {@link EntriesAppended}} */
        public EntriesAppended appended() {
            return (EntriesAppended) record;
        }

        @Override
        public void to(Port port) {
            port.write(this);
        }
    }

    /**
     * Confirms that the Log acknowledges nothing from a lower term any more.
     *
     * @param term the fence
     * @param attempt identifies Election's request
     * @param last the end of the log in memory, durable or not
     * @param members the current configuration
     * @param mayStand whether this node may campaign
     */
    record Fenced(long term, long attempt, EntryId last, Members members, boolean mayStand) implements Effect {
        @Override
        public void to(Port port) {
            port.fenced(this);
        }
    }

    /**
     * Reports a message from a higher term.
     *
     * @param term that term
     */
    record TermSeen(long term) implements Effect {
        @Override
        public void to(Port port) {
            port.termSeen(this);
        }
    }

    /**
     * Reports a message from the leader of the fence's term.
     *
     * @param term the fence's term
     * @param leader its leader
     */
    record LeaderHeard(long term, String leader) implements Effect {
        @Override
        public void to(Port port) {
            port.leaderHeard(this);
        }
    }

    /**
     * Reports that a configuration was appended or reverted, or that this node may no longer campaign because its
     * removal is committed.
     *
     * @param members the current configuration
     * @param index the index of the configuration's entry, or of the base
     * @param mayStand whether this node may campaign: it is a voter in the current or the committed configuration
     */
    record MembersChanged(Members members, long index, boolean mayStand) implements Effect {
        @Override
        public void to(Port port) {
            port.membersChanged(this);
        }
    }

    /**
     * Asks Election to confirm a read with a heartbeat round that starts after this effect.
     *
     * @param asker the node of the requesting Gateway
     * @param life that Gateway's instance id
     * @param id that Gateway's number for the reads
     * @param index the commit index, which that node must apply before it reads
     * @param term the term that this node leads
     */
    record ConfirmRead(String asker, UUID life, long id, long index, long term) implements Effect {
        @Override
        public void to(Port port) {
            port.confirmRead(this);
        }
    }

    /**
     * Answers a health probe.
     *
     * @param last the end of the log
     * @param commit the commit index
     * @param durable the index up to which the log is on this node's disk
     * @param written the sequence number of the last completed write of any kind
     * @param writing whether an entry or any other record is waiting for the disk
     * @param pieces a count that rises while a large entry makes progress toward a follower
     * @param starting whether the log has yet to learn from a leader that it has all committed entries
     */
    record LogPulse(
            EntryId last, long commit, long durable, long written, boolean writing, long pieces, boolean starting)
            implements Effect {
        @Override
        public void to(Port port) {
            port.logHealth(this);
        }
    }

    /**
     * Reports a step of a leadership transfer to this node's Election.
     *
     * @param term the term that this node leads
     * @param step the step
     */
    record HandOver(long term, HandOverStep step) implements Effect {
        @Override
        public void to(Port port) {
            port.transferStep(this);
        }
    }

    /**
     * The next committed entries for the Machine. Each index is delivered once, without gaps.
     *
     * @param entries at least one
     * @param answering whether this node is the leader, so that its Machine replies to the clients
     */
    record Committed(List<Entry> entries, boolean answering) implements Effect {
        /** Copies the list. */
        public Committed {
            entries = List.copyOf(entries);
        }

        @Override
        public void to(Port port) {
            port.committed(this);
        }
    }

    /**
     * Pulls a snapshot, because the leader has compacted entries that this node needs.
     *
     * @param snapshot the snapshot and its holder
     */
    record Fetch(Held snapshot) implements Effect {
        @Override
        public void to(Port port) {
            port.fetch(this);
        }
    }

    /**
     * Replaces the Machine's state with a snapshot.
     *
     * @param index the last index that it includes
     * @param image the image that was passed to {@link ReplicatedLog#install}
     */
    record Restore(long index, Object image) implements Effect {
        @Override
        public void to(Port port) {
            port.restore(this);
        }
    }

    /**
     * Reports that the log is durably based on a snapshot, so older snapshots can be deleted.
     *
     * @param index the last index that the snapshot includes
     */
    record Covered(long index) implements Effect {
        @Override
        public void to(Port port) {
            port.covered(this);
        }
    }

    /**
     * Reports that the log no longer continues from a snapshot that is being downloaded, so a newer one need not wait.
     *
     * @param index the last index that the snapshot includes
     */
    record Outdated(long index) implements Effect {
        @Override
        public void to(Port port) {
            port.outdated(this);
        }
    }

    /**
     * Reports that a received snapshot was not installed.
     *
     * @param index the last index that it includes
     */
    record Unneeded(long index) implements Effect {
        @Override
        public void to(Port port) {
            port.unneeded(this);
        }
    }

    /**
     * Reports that this leader's removal from the group is committed, and that it steps down.
     *
     * @param term its term
     */
    record SteppedDown(long term) implements Effect {
        @Override
        public void to(Port port) {
            port.steppedDown(this);
        }
    }

    /**
     * Asks a node for its incarnation. The reply is passed to {@link MembersDesk#met}.
     *
     * @param node the name of a node that is to join the group
     */
    record Identify(String node) implements Effect {
        @Override
        public void to(Port port) {
            port.identify(this);
        }
    }

    /**
     * Tells a node that it has been added as a learner. Repeated until it answers an AppendEntries.
     *
     * @param peer the node and its incarnation
     */
    record Invite(Peer peer) implements Effect {
        @Override
        public void to(Port port) {
            port.invite(this);
        }
    }

    /** Requests a snapshot, so that the log can be compacted. */
    record TakeSnapshot() implements Effect {
        @Override
        public void to(Port port) {
            port.takeSnapshot();
        }
    }

    /** Requests a flush once the mailbox has been drained, so that waiting proposals form one batch. */
    record FlushSoon() implements Effect {
        @Override
        public void to(Port port) {
            port.flushSoon();
        }
    }

    /**
     * Logs a warning that an operator can act on.
     *
     * @param what a full sentence
     */
    record Warn(String what) implements Effect {
        @Override
        public void to(Port port) {
            port.warn(this);
        }
    }

    /**
     * Whether Election must stop using a lease, or may use one again.
     *
     * @param term the leader's term
     * @param suspended true while the members' settings differ
     */
    record SuspendLease(long term, boolean suspended) implements Effect {
        @Override
        public void to(Port port) {
            port.suspendLease(this);
        }
    }

    /**
     * A message for the GroupActor of a node that is not a member.
     *
     * @param node the node's name
     * @param message the message
     */
    record Describe(String node, FoundingRpc.Leads message) implements Effect {
        @Override
        public void to(Port port) {
            port.describe(this);
        }
    }

    /**
     * Reports that the group's deletion is committed.
     *
     * @param index the index of its entry
     */
    record Deleted(long index) implements Effect {
        @Override
        public void to(Port port) {
            port.deleted(this);
        }
    }

    /**
     * Tells the Machine whether this node leads.
     *
     * @param term the term that it leads, or 0
     */
    record Leads(long term) implements Effect {
        @Override
        public void to(Port port) {
            port.leads(this);
        }
    }

    /**
     * Asks the Machine for a dry run.
     *
     * @param request the entries
     */
    record RunDry(DryRun request) implements Effect {
        @Override
        public void to(Port port) {
            port.runDry(this);
        }
    }

    /** Tells the Machine that the shortage has ended for which it has made dry runs. */
    record EndDryRuns() implements Effect {
        @Override
        public void to(Port port) {
            port.endDryRuns(this);
        }
    }

    /**
     * Returns entries that the Machine has requested.
     *
     * @param term the term of the request
     * @param payloads the entries that were not queued
     * @param why the reason, as a clause
     */
    record NotAppended(long term, List<Payload> payloads, String why) implements Effect {
        @Override
        public void to(Port port) {
            port.notAppended(this);
        }
    }

    /** A question for a learner's Machine. */
    record AskLearner(String node, MachineRpc.CheckRelease message) implements Effect {
        @Override
        public void to(Port port) {
            port.askLearner(this);
        }
    }

    /** Answers an archiver. */
    record Archive(Consumer<ArchiveReads.Slice> reader, ArchiveReads.Slice slice) implements Effect {
        @Override
        public void to(Port port) {
            port.archive(this);
        }

        @Override
        public String toString() {
            return "Archive[" + slice.entries().size() + " entries after " + slice.previous() + "]";
        }
    }
}
