package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.ElectionRpc.PreVote;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the pre-votes or votes of one campaign. No request is sent before Log has answered the fence (F3), and the
 * configuration in that answer decides which votes count. Each voter incarnation counts once. Not thread-safe.
 */
final class Campaign {
    private final Role role;
    private final boolean transfer;
    private final long attempt;
    /** When a candidate started to persist its own vote. */
    private final long begunAt;

    /** The previous campaign in the same term, so that a vote delayed by a slow disk still counts. */
    private final @Nullable Campaign earlier;

    private final TreeSet<Peer> granted = new TreeSet<>();
    private Members members = Members.NONE;
    private EntryId last = EntryId.NONE;
    private boolean asked;
    private long retryAt = Deadline.NEVER;

    private Campaign(Role role, boolean transfer, long attempt, long begunAt, @Nullable Campaign earlier) {
        this.role = role;
        this.transfer = transfer;
        this.attempt = attempt;
        this.begunAt = begunAt;
        this.earlier = earlier;
    }

    /** {@code before} is this node's previous campaign in the same term, if any. */
    static Campaign forPreVotes(long attempt, @Nullable Campaign before) {
        return new Campaign(Role.PRE_CANDIDATE, false, attempt, 0, before == null ? null : before.as(Role.CANDIDATE));
    }

    static Campaign forVotes(long attempt, boolean transfer, long now) {
        return new Campaign(Role.CANDIDATE, transfer, attempt, now, null);
    }

    Role role() {
        return role;
    }

    /** The campaign that a reply to this role belongs to, or null. */
    @Nullable
    Campaign as(Role asked) {
        return role == asked ? this : earlier;
    }

    /** Whether the answered fence belongs to this campaign, not to an earlier one. */
    boolean waitsFor(long answered) {
        return !asked && attempt == answered;
    }

    /**
     * Sends the requests once Log has reported its position: "To begin an election, a follower ... votes for itself and
     * issues RequestVote RPCs" (§5.2).
     */
    void ask(ElectionState state, EntryId ownLast, Members counting, long now) {
        asked = true;
        last = ownLast;
        members = counting;
        if (counting.votes(state.self)) {
            granted.add(state.self);
        }
        askAgain(state, now);
    }

    /** Sends the request, with the original log position, to the voters that have not granted it. */
    void askAgain(ElectionState state, long now) {
        if (!asked) {
            return;
        }
        ElectionRpc request = role == Role.CANDIDATE
                ? new RequestVote(state.term(), last, transfer)
                : new PreVote(state.term() + 1, last);
        others(state.self).stream().filter(peer -> !granted.contains(peer)).forEach(peer -> state.send(peer, request));
        retryAt = role == Role.CANDIDATE ? now + state.timeout / 2 : Deadline.NEVER;
    }

    /**
     * When a candidate asks again (§5.1: "Servers retry RPCs if they do not receive a response in a timely manner"). A
     * voter may have been restarting, and a new term would cost three more writes in sequence.
     */
    long retryAt() {
        return retryAt;
    }

    long begunAt() {
        return begunAt;
    }

    /**
     * The other voters, one per node name. Of two incarnations, the running one answers, and counts if it is a voter.
     */
    private List<Peer> others(Peer self) {
        TreeMap<String, Peer> named = new TreeMap<>();
        members.everyone().filter(members::votes).forEach(peer -> named.put(peer.node(), peer));
        named.remove(self.node());
        return List.copyOf(named.values());
    }

    /**
     * Breaks the tie between two simultaneous pre-candidates. They would grant each other's pre-vote, vote for
     * themselves and wait for another timeout (§5.2: "split vote"). The one whose log ends earlier gives up, or with
     * equal logs the one whose name sorts later. Its timer keeps running in case the other fails.
     *
     * @param other the pre-vote request that this node has granted
     */
    boolean yieldsTo(FencePurpose.PreVoteOf other, EntryId ownLast, ElectionState state) {
        boolean first = ownLast.equals(other.request().last())
                && state.self.node().compareTo(other.candidate().node()) < 0;
        return role == Role.PRE_CANDIDATE && !first && state.members.votes(other.candidate());
    }

    /** Records a grant that matches this campaign's role and term. */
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
