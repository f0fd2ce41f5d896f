package io.murmuration.core.election;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Implements the transitions between the roles of figure 4. A follower has neither a campaign nor a leadership. A
 * higher term is adopted before the role is considered. Not thread-safe.
 */
final class RoleTransitions {
    /** Another voter's two writes may each have queued behind one that this node did not wait for. */
    private static final int WRITES_OF_SLOWER_VOTERS = 2;

    private final ElectionState state;
    private final LeaderTracker leaderTracker;
    private final VoteHandler voteHandler;
    private final FirstCatchUp firstCatchUp;
    private final LastContacts contacts = new LastContacts();
    private @Nullable Campaign campaign;
    private @Nullable Leadership leadership;
    private List<String> near = List.of();
    private boolean leavesAfterVote;

    /** If this node has stepped down for lack of a quorum, when it last heard one. */
    private long quorumSilentSince = Deadline.NEVER;

    RoleTransitions(ElectionState state) {
        this.state = state;
        this.firstCatchUp = new FirstCatchUp(state);
        this.leaderTracker = new LeaderTracker(state);
        this.voteHandler = new VoteHandler(state, leaderTracker, () -> leadership != null);
    }

    void start(long now) {
        voteHandler.start(now);
        state.timer.reset(now);
        state.fence(new FencePurpose.Term(), now);
    }

    void received(Peer from, ElectionRpc message, long now) {
        contacts.heard(from, now);
        if (message instanceof ElectionRpc.PreVote request) {
            voteHandler.asked(from, request, now);
        } else if (message instanceof ElectionRpc.RequestVote request) {
            requestVote(from, request, now);
        } else {
            boolean raised = adoptIfHigher(message.term(), now, from.node());
            inTerm(from, message, raised, now);
        }
    }

    private void inTerm(Peer from, ElectionRpc message, boolean raised, long now) {
        if (message instanceof ElectionRpc.PreVoteReply reply) {
            agreed(from, Role.PRE_CANDIDATE, reply.granted() && reply.proposed() == state.term() + 1, now);
        } else if (message instanceof ElectionRpc.VoteReply reply) {
            agreed(from, Role.CANDIDATE, reply.granted() && reply.term() == state.term(), now);
        } else if (message instanceof ElectionRpc.Heartbeat heartbeat) {
            heartbeat(from, heartbeat, now);
        } else if (message instanceof ElectionRpc.HeartbeatReply reply) {
            heartbeatReply(from, reply, now);
        } else if (message instanceof ElectionRpc.CampaignNow order) {
            campaignNow(from, order, raised, now);
        }
    }

    void fenced(long term, long attempt, EntryId last, Members members, boolean mayStand, long now) {
        state.stalls.lastIs(last);
        changeMembers(members, mayStand, now);
        state.fences.answered(term, attempt).ifPresent(purpose -> decide(purpose, attempt, last, now));
        leaderTracker.fenceMoved(now);
        leaveIfVoted();
    }

    /**
     * This node's vote for another is durable. Its wait for the outcome begins when slower voters have had time for
     * theirs. Otherwise, with slow disks, it would campaign just before the candidate wins, and depose it.
     */
    void voteWritten(long now) {
        long othersWritten = now + WRITES_OF_SLOWER_VOTERS * state.ballots.writeNanos();
        state.timer.restart(othersWritten);
        awaitOutcome(othersWritten);
    }

    /** Keeps the hint that the last leader is down from cutting an election short. */
    private void awaitOutcome(long from) {
        leaderTracker.leaderDown().voted(from + state.timer.backoff() + state.allowance);
    }

    void leaderHeard(long term, String leader, long now) {
        adoptIfHigher(term, now, leader);
        if (term == state.term()) {
            hear(leader, now);
        }
    }

    void steppedDown(long term, long now) {
        if (leadership != null && term == state.term()) {
            stepDown(leadership, "its Log stopped leading", now);
        }
    }

    void confirmRead(String gateway, UUID gatewayId, long id, long index, long term, long now) {
        if (leadership != null && term == state.term()) {
            leadership.confirm(gateway, gatewayId, id, index, now);
        } else {
            ReadIndexQueue.refuse(state, gateway, gatewayId, id, ClientRpc.Refusal.NOT_LEADER, leaderTracker.leader());
        }
    }

    void transferStep(long term, HandOverStep step, long now) {
        if (leadership != null && term == state.term()) {
            leadership.transferStep(step, now);
        }
    }

    void suspendLease(long term, boolean suspended) {
        if (leadership != null && term == state.term()) {
            leadership.suspendLease(suspended);
        }
    }

    /** A node that this quiescent group relies on has fallen silent. */
    void silent(String node, long since, long now) {
        if (leadership != null) {
            leadership.silent(node, since, now);
        } else {
            leaderTracker.silent(node, since, now);
        }
    }

    /** Another node's process is down. Ignored with leases, since a lease relies on no node voting for T. */
    void gone(String node, long now) {
        if (leadership != null || state.settings.leases()) {
            return;
        }
        long turnAt = leaderTracker.gone(node, now);
        Campaign own = campaign;
        if (Deadline.due(turnAt, now) && own != null && own.role() == Role.PRE_CANDIDATE) {
            // Voters that refused the pre-vote may know by now that the leader is down.
            own.askAgain(state, now);
        } else if (Deadline.due(turnAt, now)) {
            stand(now);
        } else if (turnAt != Deadline.NEVER) {
            state.timer.noLaterThan(turnAt);
        }
    }

    /** The other nodes whose processes are monitored. */
    List<String> near() {
        return near;
    }

    /** Log or Machine has answered a health probe. */
    void healthReported(long now) {
        if (leadership != null) {
            leadership.healthReported(now);
        }
    }

    /** This node is shutting down: it transfers leadership and no longer campaigns. */
    void retire(long now) {
        state.retiring = true;
        if (leadership != null) {
            leadership.retire(now);
            return;
        }
        leaderTracker.leaveQuiescence(now);
        campaign = null;
        become("this node is shutting down");
        leavesAfterVote = true;
        leaveIfVoted();
    }

    /** A node that shuts down first answers the election that it is writing for, which may need its vote. */
    void leaveIfVoted() {
        if (leavesAfterVote && state.ballots.settled() && state.fences.standsAt(state.term())) {
            leavesAfterVote = false;
            state.emit(new Effect.Relieved());
        }
    }

    /** When the next round of heartbeats, or of a candidate's requests, is due. */
    long beatAt() {
        if (leadership != null) {
            return leadership.beatAt();
        }
        return campaign == null ? Deadline.NEVER : campaign.retryAt();
    }

    void beat(long now) {
        if (leadership != null) {
            leadership.startRound(now);
        } else if (campaign != null) {
            campaign.askAgain(state, now);
        }
    }

    /** When a leader checks its quorum, or any other role starts an election. */
    long deadline() {
        return leadership == null ? state.timer.deadline() : leadership.quorumCheckAt();
    }

    void deadlineReached(long now) {
        if (leadership == null) {
            // Timeouts differ by less than T, so each fit voter campaigns before an unfit one.
            long deference = leaderTracker.leader() != null && state.campaignsLast(now) ? state.timeout : 0;
            if (!awaitsOthers() || !state.timer.extend(state.allowance + deference, now)) {
                stand(now);
            }
        } else if (!leadership.hasQuorum(now)) {
            quorumSilentSince = leadership.quorumHeardAt();
            stepDown(leadership, "no majority has answered within the election timeout", now);
        }
    }

    /** Whether a campaign could depose a leader, or cut an election short, that is merely slow. */
    private boolean awaitsOthers() {
        return leaderTracker.leader() == null
                ? state.timer.hasVoted() && role() != Role.PRE_CANDIDATE
                : !leaderTracker.leaderDown().known();
    }

    View view(long now) {
        String leader = leaderTracker.leader();
        NoLeaderReason why =
                leader != null ? null : NoLeaderReason.of(state, contacts, campaign, voteHandler.inGrace(now), now);
        List<Heard> others = leadership == null ? List.of() : leadership.heard(now);
        return new View(role(), state.term(), leader, why, state.stalls.health(now), others, state.whyUnfit(now));
    }

    boolean isReplaceable(long now) {
        return !state.longSteps.isGroupsWork(now)
                && (leadership == null ? state.stalledAsLeader : leadership.hasFitVoter(now));
    }

    boolean isQuiescent() {
        return leadership == null ? leaderTracker.isQuiescent() : leadership.isQuiescent();
    }

    private void requestVote(Peer from, ElectionRpc.RequestVote request, long now) {
        if (voteHandler.refusesAtOnce(request, now)) {
            voteHandler.refuse(from);
            return;
        }
        adoptIfHigher(request.term(), now, from.node());
        FencePurpose vote = new FencePurpose.VoteOf(from, request);
        // If each retry replaced the waiting request, a slow Log would answer none in time.
        if (!state.fences.contains(vote)) {
            state.fence(vote, now);
        }
    }

    /** Counts a reply to this node's campaign, unless it is a refusal or belongs to another term or campaign. */
    private void agreed(Peer from, Role asked, boolean meant, long now) {
        Campaign own = campaign == null ? null : campaign.as(asked);
        if (own != null && meant) {
            own.granted(from);
            advance(own, now);
        }
    }

    private void heartbeat(Peer from, ElectionRpc.Heartbeat heartbeat, long now) {
        if (heartbeat.term() < state.term()) {
            // The sender may lead a later term by now, with new round numbers. Round 0 confirms none of them.
            state.reply(from, leaderTracker.replyTo(new ElectionRpc.Heartbeat(heartbeat.term(), 0), now));
            return;
        }
        leaderTracker.quiesce(from, heartbeat, now);
        hear(from.node(), now);
        state.leaderSaid(from, heartbeat.slow(), now);
        firstCatchUp.leaderHeard(now);
        leaderTracker.answer(from, heartbeat, now);
        state.probeHealth(now);
    }

    private void heartbeatReply(Peer from, ElectionRpc.HeartbeatReply reply, long now) {
        if (leadership != null && reply.term() == state.term()) {
            leadership.answered(from, reply, now);
        } else if (reply.term() == state.term()) {
            // The follower was only late, so this node waits longer if it is elected again.
            state.quorumGaps.record(quorumSilentSince, now);
            quorumSilentSince = Deadline.NEVER;
        }
    }

    /**
     * The leader of exactly this node's term transfers leadership: pre-vote is skipped, and stickiness does not apply
     * (thesis 3.10). A late request is ignored, because the leader has given up the transfer by then and the campaign
     * would cost an election.
     */
    private void campaignNow(Peer from, ElectionRpc.CampaignNow order, boolean raised, long now) {
        if (order.term() < state.term()) {
            voteHandler.refuse(from);
        } else if (!raised
                && !state.retiring
                && leadership == null
                && state.mayStand
                && leaderTracker.answeredWithinTimeout(order.round(), now)) {
            run(true, from.node() + " transfers leadership", now);
        }
    }

    /** Continues the attempt that waited for Log's position at the fence of the current term. */
    private void decide(FencePurpose purpose, long attempt, EntryId last, long now) {
        Campaign own = campaign;
        if (purpose instanceof FencePurpose.PreVoteOf asked) {
            if (voteHandler.decide(asked, last, now) && own != null && own.yieldsTo(asked, last, state)) {
                campaign = null;
                become(asked.candidate().node() + " is also campaigning");
            }
        } else if (purpose instanceof FencePurpose.VoteOf asked) {
            boolean first = state.ballots.current().votedFor() == null;
            if (voteHandler.decide(asked, last, now) && first) {
                // "granting vote to candidate" is one of the two events that reset the election timer (figure 2).
                // A repeated grant is not, or a candidate that hears no replies would keep its voters waiting.
                state.timer.voted(now);
                awaitOutcome(now);
                campaign = null;
                become("voted for " + asked.candidate().node());
            }
        } else if (own != null && own.waitsFor(attempt)) {
            if (!state.mayStand) {
                campaign = null;
                become("this node is no longer a voter");
                return;
            }
            if (own.role() == Role.CANDIDATE) {
                long writes = state.timer.asksForVotes(now - own.begunAt());
                awaitOutcome(now + writes);
            }
            own.ask(state, last, state.members, now);
            advance(own, now);
        }
    }

    private void hear(String leader, long now) {
        if (leadership != null) {
            throw new ForkDetected(
                    Halt.Fork.UNKNOWN,
                    "At most one leader can be elected in a term, but this node and " + leader + " both lead term "
                            + state.term() + ".");
        }
        leaderTracker.heard(leader, now);
        leaderTracker.keepWaiting();
        campaign = null;
        become(leader + " leads");
    }

    boolean adoptIfHigher(long term, long now, String source) {
        if (term <= state.term()) {
            return false;
        }
        if (leadership != null) {
            endLeadership(leadership, now);
        }
        campaign = null;
        state.cast(state.ballots.current().advancedTo(term), now);
        leaderTracker.forgetLeader(now);
        become("a higher term came from " + source);
        reevaluateRequests(now);
        return true;
    }

    /** Handles again the requests that were waiting for the fence of a lower term. */
    private void reevaluateRequests(long now) {
        for (FencePurpose overtaken : state.fences.overtaken()) {
            if (overtaken instanceof FencePurpose.PreVoteOf asked) {
                voteHandler.asked(asked.candidate(), asked.request(), now);
            } else if (overtaken instanceof FencePurpose.VoteOf asked) {
                requestVote(asked.candidate(), asked.request(), now);
            }
        }
    }

    /**
     * Starts a pre-vote, because the timer has fired or the leader is down. Only voters campaign, and nodes whose
     * removal is not known to be committed (§6): such a node may be the only one that holds the removal entry and can
     * win.
     */
    private void stand(long now) {
        state.timer.reset(now);
        leaderTracker.forgetLeader(now);
        if (state.retiring || !state.mayStand || !state.ballots.settled() || state.fences.candidacyWaits()) {
            return;
        }
        campaign = Campaign.forPreVotes(state.fence(new FencePurpose.Stand(), now), campaign);
        become(
                leaderTracker.leaderDown().known()
                        ? "the process of the leader is gone"
                        : "no leader was heard within the election timeout");
    }

    /** "To begin an election, a follower increments its current term and transitions to candidate state" (§5.2). */
    private void run(boolean transfer, String why, long now) {
        state.cast(state.ballots.current().advancedTo(state.term() + 1).castFor(state.self), now);
        leaderTracker.forgetLeader(now);
        state.timer.voted(now);
        awaitOutcome(now);
        campaign = null;
        reevaluateRequests(now);
        campaign = Campaign.forVotes(state.fence(new FencePurpose.Run(), now), transfer, now);
        become(why);
    }

    private void advance(Campaign own, long now) {
        if (!own.reached()) {
            return;
        }
        if (own.role() == Role.PRE_CANDIDATE) {
            run(false, "a majority would vote for it", now);
            return;
        }
        campaign = null;
        quorumSilentSince = Deadline.NEVER;
        Leadership won = new Leadership(state, now);
        leadership = won;
        become("a majority voted for it");
        leaderTracker.won();
        won.startRound(now);
    }

    private void stepDown(Leadership ending, String why, long now) {
        endLeadership(ending, now);
        leaderTracker.forgetLeader(now);
        become(why);
    }

    private void endLeadership(Leadership ending, long now) {
        state.emit(new Effect.Resign(state.term()));
        ending.end();
        leadership = null;
        state.timer.reset(now);
        if (state.retiring) {
            state.emit(new Effect.Relieved());
        }
    }

    void changeMembers(Members members, boolean mayStand, long now) {
        boolean same = state.informed && mayStand == state.mayStand && members.equals(state.members);
        if (same) {
            return;
        }
        state.informed = true;
        state.mayStand = mayStand;
        state.members = members;
        near = state.settings.leases() ? List.of() : others(members);
        contacts.updateMembers(members, now);
        if (leadership != null) {
            leadership.membersChanged(now);
        }
        become("the members changed");
    }

    private List<String> others(Members members) {
        return members.everyone()
                .map(Peer::node)
                .filter(node -> !node.equals(state.self.node()))
                .distinct()
                .toList();
    }

    private Role role() {
        if (leadership != null) {
            return Role.LEADER;
        }
        if (campaign != null) {
            return campaign.role();
        }
        return state.mayStand || !state.informed ? Role.FOLLOWER : Role.LEARNER;
    }

    private void become(String why) {
        state.report(role(), why);
    }
}
