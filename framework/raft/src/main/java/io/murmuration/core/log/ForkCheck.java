package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares this replica's history with a leader's before anything from that leader is accepted. Raft's log matching
 * (§5.3) and leader completeness (§5.4) hold only while no node forgets a vote or an acknowledgement, and a node that
 * is restored from a copy forgets both. A difference is thrown as {@link ForkDetected}, before it can overwrite
 * anything. Not thread-safe.
 */
final class ForkCheck {

    private static final long NO_TERM = -1;

    private final LogState state;
    private Lineage lineage;

    /** The term whose leader has passed the comparison. */
    private long checkedTerm = NO_TERM;

    /** The end of the latest snapshot that was offered. It is committed, and may be installed at any time. */
    private EntryId offered = EntryId.NONE;

    /** A resent entry whose own copy is being read back. */
    private @Nullable Resent unchecked;

    private record Resent(Peer leader, Entry entry) {}

    ForkCheck(LogState state, Lineage recovered) {
        this.state = state;
        this.lineage = recovered;
    }

    Lineage lineage() {
        return lineage;
    }

    /** Adds this replica's own leadership to the lineage, once its log has activated the feature level. */
    void leads(Epoch own) {
        if (!own.equals(lineage.of(own.term()))) {
            adopt(state.self(), new Lineage(List.of(own)));
        }
    }

    /** Whether entries with this nonce may be accepted. If not, the leader's lineage must be requested. */
    boolean admits(Peer leader, long term, long nonce) {
        if (nonce == Epoch.NO_NONCE) {
            return !isMandatory();
        }
        Epoch known = lineage.of(term);
        if (known == null || known.nonce() != nonce) {
            return false;
        }
        if (checkedTerm != term) {
            check(leader, term);
        }
        return true;
    }

    /** Whether an offered snapshot may be pulled. If not, the leader's lineage must be requested. */
    boolean admits(long term, EntryId snapshot) {
        boolean admitted = checkedTerm == term || !isMandatory();
        if (admitted && snapshot.index() > offered.index()) {
            offered = snapshot;
        }
        return admitted;
    }

    void received(Peer leader, LogRpc.LineageIs message) {
        if (message.active()) {
            adopt(leader, message.lineage());
            check(leader, message.term());
        } else if (isMandatory()) {
            EntryId theirs = new EntryId(Long.MAX_VALUE, message.term());
            long common = message.lineage().with(lineage.epochs()).commonIndex(theirs, committed());
            throw new ForkDetected(
                    Math.min(common + 1, state.commit()),
                    leader.node() + " leads term " + message.term() + " without the feature level that "
                            + state.self().node() + " has committed.");
        }
    }

    /** Compares with a leader that does not count this replica as a member, and whose term may be any. */
    void compare(Peer leader, Lineage theirs, EntryId theirCommit) {
        EntryId ours = committed();
        long common = merged(leader, theirs).commonIndex(ours, theirCommit);
        if (common < Math.min(ours.index(), theirCommit.index())) {
            throw new ForkDetected(
                    common + 1,
                    leader.node() + " has committed " + theirCommit + " and "
                            + state.self().node() + " has committed " + ours + ", but neither log holds both.");
        }
    }

    /** The same index and term must mean the same entry. A leader restored with its memory reuses its nonce. */
    void requireSame(Peer leader, List<Entry> resent) {
        for (Entry entry : resent) {
            if (entry.index() > state.tail().evictedTo()) {
                requireSame(leader, entry, state.tail().entry(entry.index()));
            }
        }
        Entry last = resent.get(resent.size() - 1);
        if (unchecked == null && last.index() <= state.tail().evictedTo()) {
            unchecked = new Resent(leader, last);
            compareEvicted();
        }
    }

    private void requireSame(Peer leader, Entry entry, Entry own) {
        // The end of an entry that was sent in pieces lacks the result.
        if (!entry.equals(own) && !entry.equals(own.unevaluated())) {
            throw new ForkDetected(
                    entry.index(),
                    leader.node() + " and " + state.self().node() + " hold different entries as " + entry.id() + ".");
        }
    }

    /** Continues the comparison with an evicted entry. Histories that have parted stay apart, so one entry suffices. */
    void compareEvicted() {
        Resent resent = unchecked;
        if (resent == null || resent.entry().index() <= state.tail().base().index()) {
            unchecked = null;
            return;
        }
        List<Entry> own = state.reads()
                .slice(JournalReads.Local.FORK_CHECK, resent.entry().index(), 0);
        if (!own.isEmpty()) {
            unchecked = null;
            state.reads().consumed(JournalReads.Local.FORK_CHECK, Long.MAX_VALUE);
            requireSame(resent.leader(), resent.entry(), own.get(0));
        }
    }

    private void check(Peer leader, long term) {
        for (EntryId committed : List.of(committed(), offered)) {
            long common = lineage.commonIndex(new EntryId(Long.MAX_VALUE, term), committed);
            if (common < committed.index()) {
                throw new ForkDetected(
                        common + 1,
                        leader.node() + " leads term " + term + " without the entry " + committed + ", which "
                                + state.self().node() + " knows to be committed.");
            }
        }
        checkedTerm = term;
    }

    private void adopt(Peer from, Lineage theirs) {
        lineage = merged(from, theirs);
    }

    private Lineage merged(Peer from, Lineage theirs) {
        Lineage merged = lineage.with(theirs.epochs());
        for (Epoch other : theirs.epochs()) {
            Epoch own = lineage.of(other.term());
            if (own != null && own.nonce() != other.nonce()) {
                throw new ForkDetected(
                        merged.commonIndex(own.previous(), other.previous()) + 1,
                        from.node() + " and " + state.self().node() + " know different leaderships of term "
                                + own.term() + ".");
            }
        }
        return merged;
    }

    /** Every leader has the committed activation in its log, and so sends a nonce. */
    private boolean isMandatory() {
        return state.membersAt(state.commit()).featureLevel() >= FeatureLevel.LINEAGE;
    }

    private EntryId committed() {
        return state.tail().id(state.commit());
    }
}
