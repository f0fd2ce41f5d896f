package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.PreVote;
import io.murmuration.core.model.ElectionRpc.PreVoteReply;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.ElectionRpc.VoteReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import java.util.function.BooleanSupplier;

/**
 * What others ask of this node: pre-votes (thesis 9.6) and votes (§5.2, §5.4.1). Mutable through its desk only. A
 * request is judged by its term alone, whoever sends it; candidates and pre-candidates grant like followers.
 *
 * <p>A request is judged twice: when it comes (what can be refused then is refused and changes nothing), and, behind
 * its own fence, when Log has told its position. What happened in between counts: a leader heard, a vote given, a term
 * adopted.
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
     * A pre-vote comes: refused at once, or decided behind a fence of this node's own term. Changes neither ballot nor
     * timer.
     */
    void asked(Peer from, PreVote request, long now) {
        if (request.term() <= state.term() || refuses(now, false)) {
            refuse(from, request);
            return;
        }
        state.fence(new FencePurpose.PreVoteOf(from, request), now);
    }

    /**
     * Log has told its position: would this node vote for the asker?
     *
     * @return whether it would
     */
    boolean decide(FencePurpose.PreVoteOf asked, EntryId ownLast, long now) {
        PreVote request = asked.request();
        boolean granted =
                !refuses(now, false) && PreVoteRule.grants(state.term(), request.term(), request.last(), ownLast);
        if (granted) {
            leaderTracker.leaderDown().preVoted(now);
        }
        // Not before the vote of this term: who hears first that it may go on would not wait for that.
        state.replyVote(asked.asker(), new PreVoteReply(state.term(), request.term(), granted));
        return granted;
    }

    /** Whether a request for a vote is answered with a refusal now, before its term is looked at or adopted. */
    boolean refusesAtOnce(RequestVote request, long now) {
        return request.term() < state.term() || refuses(now, request.transfer());
    }

    void refuse(Peer from) {
        state.reply(from, new VoteReply(state.term(), false));
    }

    /**
     * Log has told its position behind the fence of the request's term: decide, and change the ballot in memory at
     * once; the reply waits for the disk.
     *
     * @return whether the vote was granted
     */
    boolean decide(FencePurpose.VoteOf asked, EntryId ownLast, long now) {
        RequestVote request = asked.request();
        Peer candidate = asked.asker();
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
     * Rule 10: a voter that was restarted has forgotten what it promised to the last leader's lease, so it keeps silent
     * for one election time-out. Who is the only voter by members that are not committed has made that promise too.
     */
    boolean inGrace(long now) {
        return restarted && now - startedAt < state.timeout;
    }

    private boolean refuses(long now, boolean transfer) {
        return inGrace(now)
                || LeaderStickiness.refuses(leads.getAsBoolean(), leaderTracker.silence(now), state.timeout, transfer);
    }

    private void refuse(Peer from, PreVote request) {
        state.reply(from, new PreVoteReply(state.term(), request.term(), false));
    }
}
