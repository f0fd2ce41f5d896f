package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.LogRpc.Distrusted;
import io.murmuration.core.model.LogRpc.SnapshotOffer;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Handles the messages of one term's leader (§5.3). It acknowledges only durable entries, and only in that term: when
 * the fence moves, this object and its pending replies are discarded. Not thread-safe.
 */
final class Follower {
    /** The maximum number of replies waiting for the disk. The oldest is dropped, like a lost message. */
    private static final int REPLIES_MAX = 64;

    /**
     * The interval between announcements, in T. If a restarted node's first one is lost, the leader assumes the types
     * of its previous version until the next.
     */
    static final int TYPES_TIMEOUTS = 20;

    /**
     * The interval while this node allows a higher feature level or machine version, whose activation a lost
     * announcement delays.
     */
    static final int PENDING_LEVEL_TIMEOUTS = 4;

    private final LogState state;
    private final long term;
    private final PieceAssembler pieces;
    private final ArrayList<Waiting> waiting = new ArrayList<>();
    private @Nullable String leader;
    private long leaderReportedAt;
    private boolean leaderReported;
    private long typesAt;
    private boolean announced;
    private long askAt;
    private boolean asked;
    private @Nullable Distrusted distrusted;
    /** The size of the last entries if they did not fit; otherwise 0. */
    private long refusedBytes;
    /** The commit index at the last snapshot offer; -1 if entries have matched since. */
    private long commitAtOffer = -1;

    private long fetchAt = Deadline.NEVER;

    /** A reply that waits until {@code matched} is durable. */
    private record Waiting(String node, long sequence, long matched) {}

    Follower(LogState state, long term) {
        this.state = state;
        this.term = term;
        this.pieces = new PieceAssembler(state.tail());
    }

    /** The known leader of this term; null if it is unknown or this node. */
    @Nullable
    String hint() {
        return state.self().node().equals(leader) ? null : leader;
    }

    /** Records this term's leader, as reported by Election or by a message. */
    void follow(String node) {
        if (leader != null && !leader.equals(node)) {
            throw new ForkDetected(
                    Halt.Fork.UNKNOWN, "Election safety: both " + leader + " and " + node + " lead term " + term + ".");
        }
        leader = node;
    }

    /** Election knows the leader before this Log hears of it, and the leader must learn this node's settings early. */
    void announceEarly(String node) {
        if (!announced && !state.settings().capabilities().sharedSettings().isEmpty()) {
            announced = true;
            send(node, new LogRpc.TypesKnown(term, 0, state.announcement()));
        }
    }

    void append(Peer from, AppendEntries message, long now) {
        if (!state.forks().admits(from, term, message.nonce())) {
            send(from.node(), new LogRpc.LineageWanted(term, message.sequence()));
            return;
        }
        follow(from.node());
        tellLeaderHeard(from, now);
        LogTail tail = state.tail();
        EntryId previous = message.previous();
        if (!AppendRule.wellFormed(previous, message.entries(), term)) {
            throw new InvariantViolation("The leader " + from + " of term " + term + " sent entries after " + previous
                    + " that do not follow each other, or are of a later term.");
        }
        if (!AppendRule.matches(tail, state.commit(), previous)) {
            EntryId hint = ConflictHint.hint(tail, state.commit(), previous);
            send(from.node(), new LogRpc.Mismatched(term, message.sequence(), hint));
            return;
        }
        long bytes = Entry.size(message.entries());
        boolean room = room(bytes > 0 ? bytes : refusedBytes);
        if (bytes > 0) {
            // An empty message may be a probe for the incarnation that this node replaces.
            commitAtOffer = -1;
            refusedBytes = room ? 0 : bytes;
        }
        if (room) {
            accept(from, message, now);
        } else {
            makeRoom(now);
        }
        pieces.releaseIfLogged();
        long verified = room ? message.verified().index() : previous.index();
        // Acknowledging less than a message verifies tells the leader that this log is full.
        long acknowledged = bytes == 0 && staysFull(room, message.commit()) ? Math.max(0, verified - 1) : verified;
        acknowledge(new Waiting(from.node(), message.sequence(), acknowledged));
        long commit = CommitRule.heard(state.commit(), message.commit(), verified);
        if (commit > state.commit()) {
            state.commitTo(commit);
            state.reportIfDeleted();
        }
        // A leader's commit index may be stale until it has committed an entry of its own term (§8).
        if (state.startup().isAwaited() && message.commit() <= verified && tail.term(state.commit()) == term) {
            state.startup().level(state.commit());
        }
    }

    /** Handles a message from the leader other than AppendEntries. */
    void receiveFromLeader(Peer from, LogRpc message, long now) {
        if (message instanceof LogRpc.LineageIs lineage) {
            state.forks().received(from, lineage);
        }
        follow(from.node());
        tellLeaderHeard(from, now);
        if (message instanceof SnapshotOffer offer) {
            offered(from, offer, now);
        } else if (message instanceof LogRpc.EntryPiece piece) {
            send(
                    from.node(),
                    new LogRpc.PiecesHeld(term, piece.sequence(), piece.entry().index(), pieces.add(piece)));
            appendIfComplete(from, now);
        } else if (message instanceof LogRpc.EntryEnd end) {
            if (pieces.addEnd(end.append())) {
                appendIfComplete(from, now);
            } else {
                append(from, end.append(), now); // A duplicate or a mismatch, which is only answered.
            }
        } else if (message instanceof LogRpc.RetainAfter retain) {
            state.memoryPolicy().retainAfter(retain.index());
        } else if (message instanceof Distrusted said
                && said.incarnation().equals(state.self().incarnation())) {
            distrusted = said;
        } else if (message instanceof LogRpc.ConfirmLevel asked && asked.asksTypes()) {
            announce(from.node(), now);
        } else if (message instanceof LogRpc.ConfirmLevel asked) {
            // After a hold, the next announcement starts another round.
            Support own = state.holdsActivation()
                    ? Support.activeIn(state.members())
                    : Support.of(state.settings().capabilities());
            int version = asked.asksVersion() ? own.machineVersion() : 0;
            send(from.node(), new LogRpc.LevelConfirmed(term, message.sequence(), own.featureLevel(), version));
        }
    }

    private void appendIfComplete(Peer from, long now) {
        AppendEntries whole = pieces.takeComplete();
        if (whole != null) {
            append(from, whole, now);
        }
    }

    /** The heap that the pieces of an entry take. */
    long pieceBytes() {
        return pieces.bytes();
    }

    /** Why this node does not count toward the quorum or has not caught up yet; otherwise null. */
    @Nullable
    String whyApart() {
        Distrusted said = distrusted;
        return said == null
                ? state.startup().why(state)
                : String.format(
                        Locale.ROOT,
                        "%s, the leader of term %d, excludes this node from replication and the quorum, because it"
                                + " has lost entries that it acknowledged up to index %,d. Its disk was restored or"
                                + " corrupted. Run explain on %s for the remedy.",
                        leader,
                        term,
                        said.acknowledged(),
                        leader);
    }

    /**
     * Pulls an offered snapshot unless this node has already committed up to it. Meanwhile it reports its commit index,
     * up to which its log equals the leader's.
     */
    private void offered(Peer from, SnapshotOffer message, long now) {
        if (!state.forks().admits(term, message.snapshot().last())) {
            send(from.node(), new LogRpc.LineageWanted(term, message.sequence()));
            return;
        }
        long commit = state.commit();
        if (message.snapshot().last().index() <= commit) {
            long matched = Math.min(commit, state.durability().durable());
            send(from.node(), new LogRpc.Matched(term, message.sequence(), matched));
            return;
        }
        send(
                from.node(),
                new LogRpc.Mismatched(term, message.sequence(), state.tail().id(commit)));
        if (commitAtOffer >= 0 && commit > commitAtOffer) {
            // The leader does not know yet that a snapshot was installed, and has probably kept the entries after it.
            fetchAt = Deadline.after(now, 2 * state.settings().timeoutNanos());
        }
        commitAtOffer = commit;
        if (fetchAt == Deadline.NEVER || Deadline.due(fetchAt, now)) {
            state.emit(new Effect.Fetch(message.snapshot()));
        }
    }

    /** Acknowledges, in one reply, all waiting entries that have become durable. */
    void durable() {
        long durable = state.durability().durable();
        Waiting latest = null;
        long matched = 0;
        for (Waiting next : waiting) {
            if (next.matched() <= durable) {
                latest = latest == null || next.sequence() > latest.sequence() ? next : latest;
                matched = Math.max(matched, next.matched());
            }
        }
        if (latest != null) {
            waiting.removeIf(next -> next.matched() <= durable);
            send(latest.node(), new LogRpc.Matched(term, latest.sequence(), matched));
        }
    }

    /**
     * Whether the entries fit within twice the log limit, so that a stalled Machine cannot exhaust this node's memory.
     * The leader resends entries that do not fit.
     */
    private boolean room(long bytes) {
        return bytes == 0 || (state.limits().followerHasRoom(bytes) && !backlogExceedsShare());
    }

    /**
     * Whether the node's memory is used up, and the committed entries that wait for the Machine exceed this log's share
     * of it, as during a long download. Uncommitted entries do not count, because committing them may take more.
     */
    private boolean backlogExceedsShare() {
        return state.limits().bytesMax() < state.settings().logBytesMax()
                && backlogExceeds(state.limits().bytesMax());
    }

    /**
     * Whether the leader should hold back the refused entries, until there is room for many. Never while a commit may
     * depend on what this node acknowledges.
     */
    private boolean staysFull(boolean room, long leaderCommit) {
        return refusedBytes > 0
                && leaderCommit > state.tail().lastIndex()
                && (!room || backlogExceeds(state.limits().bytesMax() / 2));
    }

    private boolean backlogExceeds(long bytes) {
        LogTail tail = state.tail();
        return state.commit() > tail.base().index()
                && tail.indexBefore(state.commit(), bytes)
                        > Math.max(state.applied(), tail.base().index());
    }

    /** A full log applies nothing more, so only this request can trigger a snapshot if the last one failed. */
    private void makeRoom(long now) {
        state.prefix().trim(CompactedPrefix.NO_PIN, now);
        if (!asked || Deadline.due(askAt, now)) {
            asked = true;
            askAt = now + Leader.ASK_TIMEOUTS * state.settings().timeoutNanos();
            state.emit(new Effect.TakeSnapshot());
        }
    }

    private void accept(Peer from, AppendEntries message, long now) {
        List<Entry> entries = message.entries();
        LogTail tail = state.tail();
        int first = AppendRule.firstLacking(tail, state.commit(), entries);
        if (first > 0 && message.nonce() != Epoch.NO_NONCE) {
            state.forks().requireSame(from, entries.subList(0, first));
        }
        if (first == entries.size()) {
            return;
        }
        List<Entry> lacking = first == 0 ? entries : List.copyOf(entries.subList(first, entries.size()));
        if (lacking.get(0).index() <= tail.lastIndex()) {
            state.replace(lacking, now);
        } else {
            state.append(lacking, now);
        }
    }

    private void acknowledge(Waiting reply) {
        if (reply.matched() <= state.durability().durable()) {
            send(reply.node(), new LogRpc.Matched(term, reply.sequence(), reply.matched()));
            return;
        }
        if (waiting.size() == REPLIES_MAX) {
            waiting.remove(0);
        }
        waiting.add(reply);
    }

    /** Reports a new leader immediately, then at most every T / 20, because Election also receives heartbeats. */
    private void tellLeaderHeard(Peer from, long now) {
        if (!leaderReported || Deadline.due(typesAt, now)) {
            announce(from.node(), now);
        }
        long interval = state.settings().timeoutNanos() / 20;
        if (!leaderReported || Deadline.due(leaderReportedAt + interval, now)) {
            leaderReported = true;
            leaderReportedAt = now;
            state.emit(new Effect.LeaderHeard(term, from.node()));
        }
    }

    /** Announces a change at once, and soon again, because the message may be lost or overtaken. */
    void announcementChanged(long now) {
        if (leader != null && leaderReported) {
            announce(leader, now);
            typesAt = now + state.settings().timeoutNanos();
        }
    }

    private void announce(String node, long now) {
        announced = true;
        if (!state.announcement().isEmpty()) {
            boolean pending = Support.of(state.settings().capabilities()).raises(state.members());
            typesAt = now
                    + (pending ? PENDING_LEVEL_TIMEOUTS : TYPES_TIMEOUTS)
                            * state.settings().timeoutNanos();
            send(node, new LogRpc.TypesKnown(term, state.folded().stamp(now), state.announcement()));
        }
    }

    private void send(String node, LogRpc message) {
        state.emit(new Effect.Send(node, message));
    }
}
