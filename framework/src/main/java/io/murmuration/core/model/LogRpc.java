package io.murmuration.core.model;

import java.util.List;
import java.util.Set;
import java.util.UUID;

/** What Logs say to each other (§5.3). */
public sealed interface LogRpc extends Rpc {
    /**
     * The sender's term.
     *
     * @return a term
     */
    long term();

    /**
     * Which message of the leader this is, or answers.
     *
     * @return counted by the leader per follower and term, from 1
     */
    long sequence();

    /**
     * The leader's entries for a follower.
     *
     * @param term the leader's term
     * @param sequence the leader's count of messages to this follower in this term
     * @param previous the entry that stands before the first of {@code entries}
     * @param entries what to append; empty for a probe, or to tell the commit index
     * @param commit the leader's commit index
     * @param nonce that of the leader's {@link Epoch}, or {@link Epoch#NO_NONCE}
     */
    record AppendEntries(long term, long sequence, EntryId previous, List<Entry> entries, long commit, long nonce)
            implements LogRpc {
        /** Copies the list. */
        public AppendEntries {
            entries = List.copyOf(entries);
        }

        /**
         * A message without a nonce.
         *
         * @param term the leader's term
         * @param sequence the leader's count of messages to this follower in this term
         * @param previous the entry that stands before the first of {@code entries}
         * @param entries what to append
         * @param commit the leader's commit index
         */
        public AppendEntries(long term, long sequence, EntryId previous, List<Entry> entries, long commit) {
            this(term, sequence, previous, entries, commit, Epoch.NO_NONCE);
        }

        /**
         * The last entry that this message verifies: nothing behind it may be committed because of it.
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
     * The follower's log equals the leader's up to here, and that is durable.
     *
     * @param term the follower's term
     * @param sequence the message that is answered
     * @param matched an index, never above the follower's durable end
     */
    record Matched(long term, long sequence, long matched) implements LogRpc {}

    /**
     * The follower has no entry {@code previous}. Try earlier: at the hint.
     *
     * @param term the follower's term
     * @param sequence the message that is answered
     * @param hint an id: if the follower's log is too short, its last entry; else the conflicting term with the first
     *     index that the follower stores for it (§5.3). Never below the follower's commit index.
     */
    record Mismatched(long term, long sequence, EntryId hint) implements LogRpc {}

    /**
     * The leader's term has passed.
     *
     * @param term the replier's higher term
     * @param sequence the message that is answered
     */
    record Outdated(long term, long sequence) implements LogRpc {}

    /**
     * Which types the follower's version knows, said to each leader at once and again now and then. As long as nothing
     * has been said, the follower is taken to know all.
     *
     * @param term the follower's term
     * @param sequence 0: it answers no message
     * @param types their manifests and parts, and the feature level that the follower allows
     */
    record TypesKnown(long term, long sequence, Set<String> types) implements LogRpc {
        /** Copies the set. */
        public TypesKnown {
            types = Set.copyOf(types);
        }
    }

    /**
     * The leader no longer has the follower's next entry: the follower is to pull this snapshot instead (§7). Answered
     * by {@link Matched} once the follower holds as much; until then it is said again.
     *
     * @param term the leader's term
     * @param sequence the leader's count of messages to this follower in this term
     * @param snapshot where it is held, and up to where it reaches
     */
    record SnapshotOffer(long term, long sequence, SnapshotRpc.Held snapshot) implements LogRpc {}

    /**
     * The follower does not hold what it had acknowledged: it is neither fed nor counted in this term. Said again as
     * long as that is so, since the follower may be restarted; never answered.
     *
     * @param term the leader's term
     * @param sequence the leader's count of messages to this follower in this term
     * @param incarnation which life of the follower's disk is meant: what is said to a lost one reaches its successor
     * @param acknowledged the last index that it had acknowledged
     */
    record Distrusted(long term, long sequence, UUID incarnation, long acknowledged) implements LogRpc {}

    /**
     * Asks a follower which feature level it allows now. Sent only to followers that have announced a level, because
     * older builds cannot read it.
     *
     * @param term the leader's term
     * @param sequence the leader's count of confirmation rounds in this term
     */
    record ConfirmLevel(long term, long sequence) implements LogRpc {}

    /**
     * The answer to {@link ConfirmLevel}.
     *
     * @param term the follower's term
     * @param sequence the round that is answered
     * @param featureLevel the highest level that the follower supports and its operator allows
     */
    record LevelConfirmed(long term, long sequence, int featureLevel) implements LogRpc {}

    /**
     * The leaderships that the leader knows of, its own included. A follower compares them with its own before it
     * accepts anything from that leader.
     *
     * @param term the leader's term
     * @param sequence 0: it is not answered
     * @param lineage the leaderships
     * @param active whether the leader's log has activated {@link FeatureLevel#LINEAGE}
     */
    record LineageIs(long term, long sequence, Lineage lineage, boolean active) implements LogRpc {}

    /**
     * The follower has dropped a message because it lacks the leader's {@link LineageIs}.
     *
     * @param term the follower's term
     * @param sequence the message that was dropped
     */
    record LineageWanted(long term, long sequence) implements LogRpc {}
}
