package io.murmuration.core.model;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** Messages between the Logs of a group's replicas (§5.3). */
public sealed interface LogRpc extends Rpc {
    /**
     * The sender's term.
     *
     * @return a term
     */
    long term();

    /**
     * The number of the leader's message, or of the message being answered.
     *
     * @return a number that the leader counts per follower and term, from 1
     */
    long sequence();

    /** What only a leader sends. All others are for the leader. */
    sealed interface FromLeader extends LogRpc {}

    /**
     * The leader's entries for a follower.
     *
     * @param term the leader's term
     * @param sequence the message's number, counted per follower and term
     * @param previous the entry that precedes the first of {@code entries}
     * @param entries the entries to append; empty for a probe, or to send only the commit index
     * @param commit the leader's commit index
     * @param nonce the nonce of the leader's {@link Epoch}, or {@link Epoch#NO_NONCE}
     */
    record AppendEntries(long term, long sequence, EntryId previous, List<Entry> entries, long commit, long nonce)
            implements FromLeader {
        /** Copies the list. */
        public AppendEntries {
            entries = List.copyOf(entries);
        }

        /**
         * A message without a nonce.
         *
         * @param term the leader's term
         * @param sequence the message's number, counted per follower and term
         * @param previous the entry that precedes the first of {@code entries}
         * @param entries the entries to append
         * @param commit the leader's commit index
         */
        public AppendEntries(long term, long sequence, EntryId previous, List<Entry> entries, long commit) {
            this(term, sequence, previous, entries, commit, Epoch.NO_NONCE);
        }

        /**
         * The last entry that this message verifies. The message must not cause any later entry to be committed.
         *
         * @return the last of the entries, or {@code previous}
         */
        public EntryId verified() {
            return entries.isEmpty()
                    ? previous
                    : entries.get(entries.size() - 1).id();
        }
    }

    /**
     * The follower's log matches the leader's up to an index, and is durable up to there.
     *
     * @param term the follower's term
     * @param sequence the number of the message being answered
     * @param matched the index, never above the follower's last durable entry
     */
    record Matched(long term, long sequence, long matched) implements LogRpc {}

    /**
     * The follower does not have the entry {@code previous}, so the leader should retry at the hint.
     *
     * @param term the follower's term
     * @param sequence the number of the message being answered
     * @param hint the follower's last entry if its log is too short; otherwise the conflicting term with the first
     *     index that the follower stores for it (§5.3). Never below the follower's commit index.
     */
    record Mismatched(long term, long sequence, EntryId hint) implements LogRpc {}

    /**
     * The leader's term is out of date.
     *
     * @param term the responder's higher term
     * @param sequence the number of the message being answered
     */
    record Outdated(long term, long sequence) implements LogRpc {}

    /**
     * Lists the types that the follower's version knows. Sent to each new leader at once, and then periodically. Until
     * it arrives, the leader assumes that the follower knows all types.
     *
     * @param term the follower's term
     * @param sequence 0, or while members must compare their states, a number that changes when the follower loads one
     * @param types their manifests and parts, and the feature level and machine version that the follower allows
     */
    record TypesKnown(long term, long sequence, Set<String> types) implements LogRpc {
        /** Copies the set. */
        public TypesKnown {
            // Sorted, so that a trace prints it alike in every JVM.
            types = Collections.unmodifiableSet(new TreeSet<>(types));
        }
    }

    /**
     * Offers a snapshot to pull, because the leader no longer has the follower's next entry (§7). Repeated until the
     * follower holds the snapshot's index and replies with {@link Matched}.
     *
     * @param term the leader's term
     * @param sequence the message's number, counted per follower and term
     * @param snapshot the snapshot's holder and last entry
     */
    record SnapshotOffer(long term, long sequence, SnapshotRpc.Held snapshot) implements FromLeader {}

    /**
     * Tells a follower that it has lost entries that it acknowledged. For the rest of the term, the leader neither
     * replicates to it nor counts it. Repeated while that lasts, because the follower may restart. It has no response.
     *
     * @param term the leader's term
     * @param sequence the message's number, counted per follower and term
     * @param incarnation the affected incarnation; needed because messages for a lost incarnation reach its successor
     * @param acknowledged the last index that it had acknowledged
     */
    record Distrusted(long term, long sequence, UUID incarnation, long acknowledged) implements FromLeader {}

    /**
     * Asks a follower which feature level it allows now. Sent only to followers that have announced a level, because
     * older builds cannot read it.
     *
     * @param term the leader's term
     * @param sequence the leader's count of confirmation rounds in this term; 0 outside a round
     * @param asksVersion whether the response is to include the machine version
     */
    record ConfirmLevel(long term, long sequence, boolean asksVersion) implements FromLeader {
        /** Asks only for the level. */
        public ConfirmLevel(long term, long sequence) {
            this(term, sequence, false);
        }

        /** Outside a round, a request without the version asks for {@link TypesKnown}. */
        public boolean asksTypes() {
            return sequence == 0 && !asksVersion;
        }
    }

    /**
     * The response to {@link ConfirmLevel}.
     *
     * @param term the follower's term
     * @param sequence the round being answered
     * @param featureLevel the highest level that the follower supports and its operator allows
     * @param machineVersion the highest version that its state machine implements; 0 unless the leader has asked
     */
    record LevelConfirmed(long term, long sequence, int featureLevel, int machineVersion) implements LogRpc {
        /** Confirms only the level. */
        public LevelConfirmed(long term, long sequence, int featureLevel) {
            this(term, sequence, featureLevel, 0);
        }
    }

    /**
     * The leaderships that the leader knows of, its own included. A follower compares them with its own before it
     * accepts anything from that leader.
     *
     * @param term the leader's term
     * @param sequence 0: it is not answered
     * @param lineage the leaderships
     * @param active whether the leader's log has activated {@link FeatureLevel#LINEAGE}
     */
    record LineageIs(long term, long sequence, Lineage lineage, boolean active) implements FromLeader {}

    /**
     * The follower has dropped a message because it lacks the leader's {@link LineageIs}.
     *
     * @param term the follower's term
     * @param sequence the message that was dropped
     */
    record LineageWanted(long term, long sequence) implements LogRpc {}

    /**
     * A part of the result of an entry that exceeds one message.
     *
     * @param previous the entry that precedes it
     * @param timeMillis the entry's time, which tells it from that of a leader that was restored with its memory
     * @param size the length of the whole result
     */
    record EntryPiece(
            long term,
            long sequence,
            EntryId previous,
            EntryId entry,
            long timeMillis,
            int size,
            int offset,
            Blocks bytes)
            implements FromLeader {

        /** Rejects bytes that lie outside a result. */
        public EntryPiece {
            if (offset < 0 || offset + bytes.size() > size || size > Payload.Evaluated.RESULT_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "No result of " + size + " bytes has " + bytes.size() + " bytes at offset " + offset + ".");
            }
        }
    }

    /**
     * The response to {@link EntryPiece}. It promises nothing, because pieces are held only in memory.
     *
     * @param index the entry's index
     * @param bytes how much of the result the follower holds before the first gap
     */
    record PiecesHeld(long term, long sequence, long index, int bytes) implements LogRpc {}

    /**
     * Follows the last {@link EntryPiece}, and is answered like {@link AppendEntries}.
     *
     * @param append holds the entry without its result
     */
    record EntryEnd(AppendEntries append) implements FromLeader {

        /** Rejects any other number of entries. */
        public EntryEnd {
            if (append.entries().size() != 1) {
                throw new IllegalArgumentException(
                        "Pieces make up one entry, not " + append.entries().size() + ".");
            }
        }

        @Override
        public long term() {
            return append.term();
        }

        @Override
        public long sequence() {
            return append.sequence();
        }
    }

    /**
     * From a learner's Machine: answers {@link MachineRpc.CheckRelease}, unless it is still scanning its data.
     *
     * @param term the leader's term
     * @param sequence the index of the state that it describes
     * @param problem what its release cannot do with that state, such as "cannot read stored entities", or empty
     */
    record ReleaseChecked(long term, long sequence, String problem) implements LogRpc {}

    /**
     * Asks a follower to retain the entries that a lagging member needs, because it may lead next.
     *
     * @param sequence 0: it is not answered
     * @param index the index after which they begin, or {@link Long#MAX_VALUE} if no member lags any more
     */
    record RetainAfter(long term, long sequence, long index) implements FromLeader {}
}
