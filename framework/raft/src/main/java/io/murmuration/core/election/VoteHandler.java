package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.PreVote;
import io.murmuration.core.model.ElectionRpc.PreVoteReply;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.ElectionRpc.VoteReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import java.util.function.BooleanSupplier;

/**
 * Answers requests for pre-votes (thesis 9.6) and votes (§5.2, §5.4.1). It checks a request's term, not whether the
 * sender is a member. Candidates and pre-candidates grant like followers. Not thread-safe.
 *
 * <p>A request is evaluated twice: on arrival, when a refusal changes no state, and after its own fence, when Log has
 * reported its position. A leader heard, a vote cast or a term adopted in between counts.
 */
final class VoteHandler {
    private final ElectionState state;
    private final LeaderTracker leaderTracker;
    private final BooleanSupplier leads;
    private final boolean restarted;
    private long startedAt;

    VoteHandler(ElectionState state, LeaderTracker leaderTracker, BooleanSupplier leads) {
        this.state = state;
        this.leaderTracker = leaderTracker;
        this.leads = leads;
        // A node that never saw a term has promised nothing to any leader.
        this.restarted = state.term() > 0;
    }

    void start(long now) {
        startedAt = now;
    }

    /**
     * Refuses a pre-vote request immediately, or defers it until a fence at this node's own term is answered. Changes
     * neither the term and vote nor the timer.
     */
    void asked(Peer from, PreVote request, long now) {
        if (request.term() <= state.term() || refuses(now, false)) {
            refuse(from, request);
            return;
        }
        state.fence(new FencePurpose.PreVoteOf(from, request), now);
    }

    /** Decides a pre-vote request after Log has reported its position. */
    boolean decide(FencePurpose.PreVoteOf asked, EntryId ownLast, long now) {
        PreVote request = asked.request();
        boolean granted =
                !refuses(now, false) && PreVoteRule.grants(state.term(), request.term(), request.last(), ownLast);
        if (granted) {
            awaitCandidacy(now);
        }
        // Wait for this term's vote to be durable. A requester that got the pre-vote first would start a new
        // term instead of waiting for that vote.
        state.replyVote(asked.candidate(), new PreVoteReply(state.term(), request.term(), granted));
        return granted;
    }

    /**
     * The requester asks for votes only when its own is durable, which may take a write in progress and a second one. A
     * campaign in that time would split the vote. This node's last writes may be long ago, so each counts at most T.
     */
    private void awaitCandidacy(long now) {
        long writes = 2 * Math.min(state.ballots.writeNanos(), state.timeout);
        state.timer.postponeOnce(now + writes);
        leaderTracker.leaderDown().preVoted(now, writes);
    }

    /** Whether a vote request is refused on arrival, without adopting its term. */
    boolean refusesAtOnce(RequestVote request, long now) {
        return request.term() < state.term() || refuses(now, request.transfer());
    }

    void refuse(Peer from) {
        state.reply(from, new VoteReply(state.term(), false));
    }

    /**
     * Decides a vote request after Log has reported its position at the fence of the request's term. The vote changes
     * in memory immediately, and the reply waits for the disk.
     */
    boolean decide(FencePurpose.VoteOf asked, EntryId ownLast, long now) {
        RequestVote request = asked.request();
        Peer candidate = asked.candidate();
        boolean granted = !refuses(now, request.transfer())
                && VoteRule.grants(state.ballots.current(), request.term(), candidate, request.last(), ownLast);
        if (!granted) {
            refuse(candidate);
            return false;
        }
        if (state.ballots.current().votedFor() == null) {
            state.cast(state.ballots.current().castFor(candidate), now);
        }
        state.replyVote(candidate, new VoteReply(state.term(), true));
        return true;
    }

    /**
     * Whether this node restarted less than T ago. It has forgotten its promise to the last leader's lease, so it acts
     * for one election timeout as if it had just heard that leader (F4): it votes only in a leadership transfer, before
     * which the leader gives up its lease. That includes the sole voter of an uncommitted configuration, which may have
     * made the same promise.
     */
    boolean inGrace(long now) {
        return restarted && now - startedAt < state.timeout;
    }

    private boolean refuses(long now, boolean transfer) {
        long silence = inGrace(now) ? 0 : leaderTracker.silence(now);
        return LeaderStickiness.refuses(leads.getAsBoolean(), silence, state.timeout, transfer);
    }

    private void refuse(Peer from, PreVote request) {
        state.reply(from, new PreVoteReply(state.term(), request.term(), false));
    }
}
