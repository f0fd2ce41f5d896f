package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.PreVote;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One candidacy: first for pre-votes, or for votes. Mutable. Nothing is asked of others before Log has answered the
 * fence (F3), and the members in that answer are the ones who count. Each voter, in one life of its disk, counts once.
 */
final class Campaign {
    private final Role role;
    private final boolean transfer;
    private final long attempt;
    /** When a candidate has begun to write its own vote. */
    private final long begunAt;

    /** The candidacy before it, in the same term: a vote that waited for a slow disk counts still. */
    private final @Nullable Campaign earlier;

    private final TreeSet<Peer> granted = new TreeSet<>();
    private Members members = Members.NONE;
    private EntryId last = EntryId.NONE;
    private boolean asked;

    private Campaign(Role role, boolean transfer, long attempt, long begunAt, @Nullable Campaign earlier) {
        this.role = role;
        this.transfer = transfer;
        this.attempt = attempt;
        this.begunAt = begunAt;
        this.earlier = earlier;
    }

    /** {@code before} is what this node has begun in the same term. */
    static Campaign forPreVotes(long attempt, @Nullable Campaign before) {
        return new Campaign(Role.PRE_CANDIDATE, false, attempt, 0, before == null ? null : before.as(Role.CANDIDATE));
    }

    static Campaign forVotes(long attempt, boolean transfer, long now) {
        return new Campaign(Role.CANDIDATE, transfer, attempt, now, null);
    }

    Role role() {
        return role;
    }

    /** Which candidacy an answer to this role is for; null if there is none. */
    @Nullable
    Campaign as(Role asked) {
        return role == asked ? this : earlier;
    }

    /** Whether this fence was asked for this candidacy, not for an earlier one. */
    boolean waitsFor(long answered) {
        return !asked && attempt == answered;
    }

    /**
     * Log has told its position: "To begin an election, a follower ... votes for itself and issues RequestVote RPCs"
     * (§5.2).
     */
    void ask(ElectionState state, EntryId ownLast, Members counting, long now) {
        asked = true;
        if (role == Role.CANDIDATE) {
            state.timer.asksForVotes(now - begunAt);
        }
        last = ownLast;
        members = counting;
        if (counting.votes(state.self)) {
            granted.add(state.self);
        }
        others(state.self)
                .forEach(peer -> state.send(
                        peer,
                        role == Role.CANDIDATE
                                ? new RequestVote(state.term(), last, transfer)
                                : new PreVote(state.term() + 1, last)));
    }

    /** Asks whoever has not agreed a second time for a pre-vote, with the position of the first time. */
    void askAgain(ElectionState state) {
        if (asked) {
            others(state.self).stream()
                    .filter(peer -> !granted.contains(peer))
                    .forEach(peer -> state.send(peer, new PreVote(state.term() + 1, last)));
        }
    }

    /** By name, each once: of two incarnations whichever is there answers, and it counts if it votes. */
    private List<Peer> others(Peer self) {
        TreeMap<String, Peer> named = new TreeMap<>();
        members.everyone().filter(members::votes).forEach(peer -> named.put(peer.node(), peer));
        named.remove(self.node());
        return List.copyOf(named.values());
    }

    /**
     * Two that stand at one moment would get each other's pre-vote, vote each for itself, and wait for another time-out
     * (§5.2: "split vote"). So one of them gives up: whose log ends earlier, or else whose name is the later one. Its
     * timer goes on, in case that the other one fails.
     *
     * @param other who asked for this node's pre-vote and got it
     * @param ownLast the last entry of this node's log
     */
    boolean yieldsTo(FencePurpose.PreVoteOf other, EntryId ownLast, ElectionState state) {
        boolean first = ownLast.equals(other.request().last())
                && state.self.node().compareTo(other.asker().node()) < 0;
        return role == Role.PRE_CANDIDATE && !first && state.members.votes(other.asker());
    }

    /** Somebody agreed, in answer to this candidacy's role and term. */
    void granted(Peer from) {
        if (asked && members.votes(from)) {
            granted.add(from);
        }
    }

    /**
     * "A candidate wins an election if it receives votes from a majority of the servers in the full cluster for the
     * same term."
     */
    boolean reached() {
        return asked && Quorum.reached(members, granted::contains);
    }

    int votes() {
        return granted.size();
    }
}
