package io.murmuration.core.log;

import io.murmuration.core.model.Deadline;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Mutable. What a replica does with the entries of one term's leader (§5.3). It acknowledges only what is durable, and
 * only to that term: the object ends when the fence moves, and what waited in it with it.
 */
final class Follower {
    /**
     * Replies that wait for the disk; beyond it the oldest is dropped, as a message may be, and the leader asks again.
     */
    private static final int REPLIES_MAX = 64;

    /**
     * The types are said again after so many election time-outs: if the first word of a restarted node is lost, its
     * leader goes by what the version before knew.
     */
    static final int TYPES_TIMEOUTS = 20;

    /** The same while this node allows a higher feature level, whose activation a lost announcement holds back. */
    static final int PENDING_LEVEL_TIMEOUTS = 4;

    private final LogState state;
    private final long term;
    private final ArrayList<Waiting> waiting = new ArrayList<>();
    private @Nullable String leader;
    private long toldAt;
    private boolean told;
    private long typesAt;
    private boolean announced;
    private long askAt;
    private boolean asked;
    private @Nullable Distrusted distrusted;

    /** A reply that waits until {@code matched} is durable. */
    private record Waiting(String node, long sequence, long matched) {}

    Follower(LogState state, long term) {
        this.state = state;
        this.term = term;
    }

    /** The node that leads this term as far as is known here, never this one. */
    @Nullable
    String hint() {
        return state.self().node().equals(leader) ? null : leader;
    }

    /** Election, or a message, says who leads this term. */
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
            throw new InvariantViolation("The leader " + from + " of term " + term + " has sent entries behind "
                    + previous + " that do not follow each other, or are of a later term.");
        }
        if (!AppendRule.matches(tail, state.commit(), previous)) {
            EntryId hint = ConflictHint.hint(tail, state.commit(), previous);
            send(from.node(), new LogRpc.Mismatched(term, message.sequence(), hint));
            return;
        }
        boolean room = room(message.entries());
        if (room) {
            accept(from, message, now);
        } else {
            makeRoom(now);
        }
        long verified = room ? message.verified().index() : previous.index();
        acknowledge(new Waiting(from.node(), message.sequence(), verified));
        long commit = CommitRule.heard(state.commit(), message.commit(), verified);
        if (commit > state.commit()) {
            state.commitTo(commit);
            state.reportIfDeleted();
        }
        // Before an entry of its own term is committed a leader does not know what is (§8).
        if (state.startup().isAwaited() && message.commit() <= verified && tail.term(state.commit()) == term) {
            state.startup().level(state.commit());
        }
    }

    /** The leader says something else than entries. */
    void told(Peer from, LogRpc message, long now) {
        if (message instanceof LogRpc.LineageIs lineage) {
            state.forks().received(from, lineage);
        }
        follow(from.node());
        tellLeaderHeard(from, now);
        if (message instanceof SnapshotOffer offer) {
            offered(from, offer);
        } else if (message instanceof Distrusted said
                && said.incarnation().equals(state.self().incarnation())) {
            distrusted = said;
        } else if (message instanceof LogRpc.ConfirmLevel) {
            int allowed = state.settings().capabilities().featureLevel();
            send(from.node(), new LogRpc.LevelConfirmed(term, message.sequence(), allowed));
        }
    }

    /** Why this node does not count in this term, or not yet; or null. */
    @Nullable
    String whyApart() {
        Distrusted said = distrusted;
        return said == null
                ? state.startup().why(state)
                : String.format(
                        Locale.ROOT,
                        "%s, which leads term %d, neither feeds nor counts this node, which does not hold what it had"
                                + " acknowledged up to index %,d: its disk was restored or damaged. Stop it, empty its"
                                + " data folder, start it again, and order members().replace(\"%s\").",
                        leader,
                        term,
                        said.acknowledged(),
                        state.self().node());
    }

    /**
     * The leader no longer has what is needed here: its snapshot is pulled, and until then it is told where this log
     * is. What is committed here equals its log.
     */
    private void offered(Peer from, SnapshotOffer message) {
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
        state.emit(new Effect.Fetch(message.snapshot()));
    }

    /** More of the log is durable: what waited for it is acknowledged, all in one reply. */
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
     * A Machine that hangs must not fill this node's memory with what it does not apply: entries beyond twice the bound
     * are not taken, and the leader sends them again.
     */
    private boolean room(List<Entry> entries) {
        return entries.isEmpty()
                || state.tail().bytes() + Entry.size(entries)
                        <= 2 * state.settings().logBytesMax();
    }

    /** Nothing more is applied once the log is full, so no snapshot would come by itself if the last one failed. */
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

    /**
     * At once when the leader is new, then at most ten times in a heartbeat interval's two: Election has heartbeats
     * too.
     */
    private void tellLeaderHeard(Peer from, long now) {
        if (!told || Deadline.due(typesAt, now)) {
            announce(from.node(), now);
        }
        long interval = state.settings().timeoutNanos() / 20;
        if (!told || Deadline.due(toldAt + interval, now)) {
            told = true;
            toldAt = now;
            state.emit(new Effect.LeaderHeard(term, from.node()));
        }
    }

    private void announce(String node, long now) {
        announced = true;
        if (!state.announcement().isEmpty()) {
            boolean pending = state.settings().capabilities().featureLevel()
                    > state.members().featureLevel();
            typesAt = now
                    + (pending ? PENDING_LEVEL_TIMEOUTS : TYPES_TIMEOUTS)
                            * state.settings().timeoutNanos();
            send(node, new LogRpc.TypesKnown(term, 0, state.announcement()));
        }
    }

    private void send(String node, LogRpc message) {
        state.emit(new Effect.Send(node, message));
    }
}
