package io.murmuration.core.election;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ElectionRpc.Heartbeat;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.ElectionRpc.Slowness;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.flow.Pipeline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one term as leader: heartbeat rounds, check-quorum, and read confirmation (§5.2, thesis 6.2 and 6.4). Not
 * thread-safe.
 *
 * <p>A reply counts only if its (id, incarnation) is a member, and toward a majority only if it is a voter. A peer that
 * has been silent for T gets one heartbeat per T/2, because the transport queues everything and delivers it late.
 *
 * <p>Heartbeat replies carry each follower's last entry, applied index, health and priority, from which
 * {@link TransferCoordinator} decides whether it should lead instead. Under a {@link Lease}, reads need no round.
 *
 * <p>A group that has been idle for T becomes quiescent once all followers agree. Rounds then start only every
 * {@link #QUIESCENCE_TIMEOUTS} T, and a follower counts as heard until its node is reported silent. That replaces
 * replies for check-quorum only: reads and leases always require an answered round.
 */
final class Leadership {
    /** The interval between rounds of a quiescent group, in election timeouts. */
    static final int QUIESCENCE_TIMEOUTS = 2;
    /** A group becomes quiescent only if no follower lags by more than this many rounds. */
    private static final int ROUNDS_BEHIND_MAX = 5;

    private final ElectionState state;
    private final ReadIndexQueue reads = new ReadIndexQueue();
    private final TreeMap<Peer, FollowerContact> followers = new TreeMap<>();
    private final Pipeline rounds = new Pipeline();
    private final Lease lease;
    private final TransferCoordinator transfers;
    private long round;
    private long beatAt;
    private long quorumCheckAt;

    /** The latest round that a quorum has answered, and since when the next answer is expected. */
    private long quorumRound;

    private long quorumHeardAt;
    /** Whether the group was idle at the last round, and since when. */
    private boolean quiet;

    private long quietSince;
    /** Whether the last round proposed quiescence. Followers enter it immediately, the leader once all have agreed. */
    private boolean offers;

    private boolean quiescent;

    Leadership(ElectionState state, long now) {
        this.state = state;
        this.beatAt = now;
        this.quorumHeardAt = now;
        this.quorumCheckAt = now + state.timeout;
        this.lease = new Lease(state.settings.leaseNanos());
        this.transfers = new TransferCoordinator(state, this::votersHeard, () -> round, lease, now);
        state.stalls.leads(now);
        updateMembers(now);
    }

    boolean isQuiescent() {
        return quiescent;
    }

    /** When the next round is due. */
    long beatAt() {
        return beatAt;
    }

    /** When {@link #hasQuorum} is next due. */
    long quorumCheckAt() {
        return quorumCheckAt;
    }

    /** Starts a round: sends heartbeats, less often to silent members, and probes this node's Log and Machine. */
    void startRound(long now) {
        boolean quietForT = state.settings.mayQuiesce() && isQuietForT(now);
        boolean wasQuiescent = quiescent;
        setQuiescent(
                quietForT && all(follower -> isQuiescent(follower) && (!quiescent || follower.answered == round)), now);
        offers = quietForT && (quiescent || !wasQuiescent);
        begin(now);
        beatAt = now + state.timeout / 10;
        if (quiescent) {
            // Align the rounds of all groups on this node, so that their heartbeats share one message.
            long span = QUIESCENCE_TIMEOUTS * state.timeout;
            beatAt = now + span - Math.floorMod(now, span);
            quorumCheckAt = beatAt + state.timeout;
        }
        Slowness slow = transfers.slowness(now);
        state.leaderSaid(state.self, slow, now);
        String previous = "";
        for (Map.Entry<Peer, FollowerContact> each : followers.entrySet()) {
            FollowerContact follower = each.getValue();
            boolean silent = !quiescent && now - follower.heardAt >= state.timeout;
            if (!silent || now - follower.sentAt >= state.timeout / 2) {
                follower.sentAt = now;
                // Two incarnations of a node share a name and sort next to each other. Send only once.
                if (!previous.equals(each.getKey().node())) {
                    previous = each.getKey().node();
                    state.send(each.getKey(), new Heartbeat(state.term(), round, offers, slow));
                }
            }
        }
        state.probeHealth(now);
        confirmed(now);
        transfers.check(now);
        transfers.checkLearners(this::appliedBy);
        transfers.checkVoters(now);
    }

    private long appliedBy(Peer peer) {
        FollowerContact follower = followers.get(peer);
        return follower == null || follower.said == null ? 0 : follower.said.applied();
    }

    /**
     * Starts an extra round for reads. It goes only to as many voters as a majority needs, the quickest first. If one
     * of them does not answer, the next full round, at most T/10 after the previous one, confirms the reads and changes
     * the ranking.
     */
    private void startReadRound(long now) {
        // Followers that were told to become quiescent must all be woken immediately.
        if (offers || now - beatAt >= 0) {
            startRound(now);
            return;
        }
        begin(now);
        List<Peer> asked = new ArrayList<>();
        asked.add(state.self);
        for (Peer next : quickest()) {
            if (Quorum.reached(state.members, asked::contains)) {
                break;
            }
            asked.add(next);
            state.send(next, new Heartbeat(state.term(), round));
        }
        confirmed(now);
    }

    private void begin(long now) {
        round++;
        lease.started(round, now);
        rounds.sent(round, now);
    }

    private List<Peer> quickest() {
        // Avoids streams, because this runs for every round of reads.
        List<Map.Entry<Peer, FollowerContact>> ranked = new ArrayList<>(followers.entrySet());
        ranked.sort(Map.Entry.comparingByValue(FollowerContact.QUICKEST));
        List<Peer> voters = new ArrayList<>(ranked.size());
        for (Map.Entry<Peer, FollowerContact> each : ranked) {
            if (state.members.votes(each.getKey())) {
                voters.add(each.getKey());
            }
        }
        return voters;
    }

    /** Handles a heartbeat reply of this term. */
    void answered(Peer from, HeartbeatReply reply, long now) {
        FollowerContact follower = followers.get(from);
        if (follower == null || reply.round() > round) {
            return;
        }
        transfers.heard(from, follower, reply, now);
        follower.sampleFolds(reply, state.timeout, now);
        follower.heardAt = now;
        if (reply.round() >= follower.answered) {
            follower.answered = reply.round();
            follower.said = reply;
            if (quiescent && !reply.dozes()) {
                leaveQuiescence(now);
                startRound(now);
            }
        }
        confirmed(now);
        if (reads.await(round + 1) && mayStartRound(now)) {
            startReadRound(now);
        }
    }

    /**
     * Queues a read until a round that starts after now is confirmed. That round starts immediately if none is in
     * flight or the {@link Pipeline} admits it, and otherwise at a later read or reply, or when T/10 has passed. A
     * valid lease, which is checked after the read index was taken, confirms the read at once.
     */
    void confirm(String gateway, UUID gatewayId, long id, long index, long now) {
        // Wake even under a lease: the group is in use, and the lease should cover the next read too.
        leaveQuiescence(now);
        quiet = false;
        if (lease.holds(now)) {
            ReadIndexQueue.ready(state, gateway, gatewayId, id, index);
            return;
        }
        if (reads.isFull()) {
            ReadIndexQueue.refuse(state, gateway, gatewayId, id, ClientRpc.Refusal.OVERLOADED, state.self.node());
            return;
        }
        reads.add(gateway, gatewayId, id, index, round + 1);
        if (mayStartRound(now)) {
            startReadRound(now);
        }
    }

    /**
     * Whether a majority, this node included, was heard within T (check-quorum, thesis 6.2), or within a longer time if
     * this node or that majority has recently been late. No read relies on it. Due again after T.
     */
    boolean hasQuorum(long now) {
        long own = state.allowance == 0 ? 0 : state.allowance + (now - quorumCheckAt);
        long within = state.timeout + Math.max(own, state.quorumGaps.allowance(state.timeout, now));
        quorumCheckAt = now + state.timeout;
        return Quorum.reached(state.members, peer -> {
            FollowerContact follower = followers.get(peer);
            return peer.equals(state.self) || (follower != null && now - follower.heardAt < within);
        });
    }

    long quorumHeardAt() {
        return quorumHeardAt;
    }

    /** The configuration has changed, so earlier replies no longer confirm a read. */
    void membersChanged(long now) {
        List<Peer> quiesced = offers ? List.copyOf(followers.keySet()) : List.of();
        leaveQuiescence(now);
        updateMembers(now);
        quiesced.stream().filter(peer -> !followers.containsKey(peer)).forEach(this::wake);
        lease.membersChanged();
        transfers.checkLearners(this::appliedBy);
        if (!reads.isEmpty()) {
            reads.waitFor(round + 1);
            startRound(now);
        }
    }

    /** Handles Log's step in a leadership transfer. */
    void transferStep(HandOverStep step, long now) {
        askAgain(now);
        transfers.step(step, now);
    }

    boolean hasFitVoter(long now) {
        return transfers.fitVoter(now) != null;
    }

    /** This node is shutting down. */
    void retire(long now) {
        askAgain(now);
        transfers.retire(now);
    }

    /** Ends the leadership. Quiescent followers are woken, so that they do not wait out their grace period. */
    void end() {
        if (offers) {
            followers.keySet().forEach(this::wake);
        }
        if (quiescent) {
            state.emit(new Effect.Doze(List.of()));
        }
        reads.refuseAll(state);
    }

    /** Wakes a peer that may be quiescent and would otherwise keep relying on this node. */
    private void wake(Peer peer) {
        state.send(peer, new Heartbeat(state.term(), round));
    }

    /** Leaves quiescence if a health probe shows pending work, so that heartbeats and stall detection resume. */
    void healthReported(long now) {
        if (quiescent && state.stalls.waits()) {
            leaveQuiescence(now);
            startRound(now);
        }
    }

    /** A node that this quiescent group relies on has fallen silent. */
    void silent(String node, long since, long now) {
        if (!quiescent) {
            return;
        }
        leaveQuiescence(node, since, now);
        startRound(now);
    }

    private boolean isQuietForT(long now) {
        EntryId last = state.stalls.last();
        boolean before = quiet;
        quiet = state.stalls.settled(now)
                && reads.isEmpty()
                && transfers.isIdle(now)
                && followers.entrySet().stream().allMatch(each -> isQuiet(each.getKey(), each.getValue(), last));
        if (!before || !quiet) {
            quietSince = now;
        }
        return quiet && (quiescent || now - quietSince >= state.timeout);
    }

    /** Whether the follower is responsive, healthy and caught up, and is not a voter with a higher priority. */
    private boolean isQuiet(Peer peer, FollowerContact follower, EntryId last) {
        HeartbeatReply said = follower.said;
        return said != null
                && round - follower.answered <= ROUNDS_BEHIND_MAX
                && said.healthy()
                && said.last().equals(last)
                && said.applied() == state.stalls.applied()
                && (said.priority() <= state.priority() || !state.members.votes(peer));
    }

    private static boolean isQuiescent(FollowerContact follower) {
        HeartbeatReply said = follower.said;
        return said != null && said.dozes();
    }

    private boolean all(Predicate<FollowerContact> condition) {
        return followers.values().stream().allMatch(condition);
    }

    private void setQuiescent(boolean quiesce, long now) {
        if (!quiesce) {
            leaveQuiescence(now);
        } else if (!quiescent) {
            quiescent = true;
            state.emit(
                    new Effect.Doze(followers.keySet().stream().map(Peer::node).toList()));
        }
    }

    /** Resumes normal heartbeats. All followers count as heard now, because they did not have to reply until now. */
    private void leaveQuiescence(long now) {
        leaveQuiescence(null, now, now);
    }

    /** Resumes normal heartbeats, but {@code node} counts as heard only until {@code since}. */
    private void leaveQuiescence(@Nullable String node, long since, long now) {
        if (!quiescent) {
            return;
        }
        quiescent = false;
        quiet = false;
        quorumHeardAt = now;
        followers.forEach((peer, follower) -> {
            if (!peer.node().equals(node)) {
                follower.heardAt = now;
            } else if (since - follower.heardAt > 0) {
                follower.heardAt = since;
            }
        });
        beatAt = now + state.timeout / 10;
        quorumCheckAt = now + state.timeout;
        state.emit(new Effect.Doze(List.of()));
    }

    /** Wakes a quiescent group, because a successor must have replied recently. */
    private void askAgain(long now) {
        if (quiescent) {
            leaveQuiescence(now);
            startRound(now);
        }
    }

    private void confirmed(long now) {
        long round = confirmedRound();
        if (round > quorumRound && !quiescent) {
            state.quorumGaps.record(quorumHeardAt, now);
            quorumRound = round;
            quorumHeardAt = now;
        }
        rounds.answered(round, now);
        lease.confirmed(round);
        reads.confirmed(round, state);
    }

    /** The other voters that were heard within T, with their latest replies. The first of equals succeeds. */
    private Collection<VoterStatus> votersHeard(long now) {
        List<VoterStatus> heard = new ArrayList<>();
        followers.forEach((peer, follower) -> {
            HeartbeatReply said = follower.said;
            if (said != null && now - follower.heardAt < state.timeout && state.members.votes(peer)) {
                heard.add(new VoterStatus(peer, said, transfers.standing(peer, said, now)));
            }
        });
        Collections.rotate(heard, state.rotation);
        return heard;
    }

    /** The status of the other members. */
    List<Heard> heard(long now) {
        List<Heard> heard = new ArrayList<>();
        followers.forEach((peer, follower) -> {
            HeartbeatReply said = follower.said;
            heard.add(new Heard(
                    peer, quiescent ? 0 : now - follower.heardAt, said == null || said.healthy(), follower.unapplied));
        });
        return heard;
    }

    private boolean mayStartRound(long now) {
        return confirmedRound() == round || (rounds.size() > 0 && rounds.admits(now));
    }

    /**
     * The latest round that a majority, this node included, has answered; a later answer includes the earlier rounds.
     */
    private long confirmedRound() {
        return Quorum.agreed(state.members, peer -> {
            @Nullable FollowerContact follower = followers.get(peer);
            return peer.equals(state.self) ? round : follower == null ? 0 : follower.answered;
        });
    }

    private void updateMembers(long now) {
        // While a lost disk is being replaced, a node has two incarnations. The running one replies, and counts
        // in its own role.
        List<Peer> others = state.members.everyone().toList();
        followers.keySet().retainAll(others);
        others.stream()
                .filter(peer -> !peer.node().equals(state.self.node()))
                .forEach(peer -> followers.computeIfAbsent(peer, met -> new FollowerContact(now)));
    }

    void suspendLease(boolean suspended) {
        lease.suspend(suspended);
    }
}
