package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader and when it was last heard (§5.2). Detects two leaders in one term (election safety, figure 3), and
 * acts in a term only after Log's fence has reached it. Not thread-safe.
 *
 * <p>A quiescent follower treats its leader as heard for another {@link #QUIESCENT_GRACE_TIMEOUTS} T. It wakes when the
 * leader's node falls silent, when a heartbeat tells it to, or on a higher term.
 */
final class LeaderTracker {
    /** Marks are T / 20 apart, and those of the last T are needed. */
    private static final int MARKS_MAX = 24;
    /** In election timeouts: the added delay in noticing that only the leader's Election hangs, as for any stall. */
    static final int QUIESCENT_GRACE_TIMEOUTS = StallDetector.STALL_TIMEOUTS;

    private final ElectionState state;
    private long termLed;
    private @Nullable String leaderOfTerm;
    private @Nullable String leader;
    /** The leader that was heard last, possibly in an earlier term. */
    private @Nullable String heardFrom;

    private final LeaderDownHint leaderDown;
    private boolean announced;
    private boolean everHeard;
    private long heardAt;
    private @Nullable Unanswered unanswered;
    /** The heartbeat that made this node quiescent; null while it is active. */
    private @Nullable Unanswered quiescence;

    /** Maps rounds of the leader of {@link #marksTerm} to their arrival times, sampled at least T / 20 apart. */
    private final TreeMap<Long, Long> marks = new TreeMap<>();

    private long marksTerm;
    /** The latest round in which the leader of {@link #quiescenceTerm} said whether to be quiescent. */
    private long quiescenceRound;

    private long quiescenceTerm;

    private record Unanswered(Peer from, ElectionRpc.Heartbeat heartbeat) {}

    LeaderTracker(ElectionState state) {
        this.state = state;
        this.leaderDown = new LeaderDownHint(state.timeout);
    }

    @Nullable
    String leader() {
        return leader;
    }

    /** Nanoseconds since a leader was heard; Long.MAX_VALUE if none was, or if its process is known to be down. */
    long silence(long now) {
        return everHeard && !leaderDown.known() ? Math.max(0, now - heardAt - quiescentGrace()) : Long.MAX_VALUE;
    }

    boolean isQuiescent() {
        return quiescence != null;
    }

    LeaderDownHint leaderDown() {
        return leaderDown;
    }

    /**
     * Handles the hint that another node's process is down.
     *
     * @return when this node should campaign; {@link Deadline#NEVER} if that node is not the last known leader
     */
    long gone(String node, long now) {
        if (!node.equals(heardFrom)) {
            return Deadline.NEVER;
        }
        leaveQuiescence(now);
        int afterFitVoters =
                state.campaignsLast(now) ? state.members.votingNodes().size() - 1 : 0;
        int rank = LeaderDownHint.rank(state.members, state.self.node(), node, state.rotation);
        return leaderDown.onHint(afterFitVoters + rank, now);
    }

    /** Restarts the election timer from the time when the leader was last heard. */
    void keepWaiting() {
        state.timer.reset(heardAt, quiescentGrace());
    }

    private long quiescentGrace() {
        return quiescence == null ? 0 : QUIESCENT_GRACE_TIMEOUTS * state.timeout;
    }

    /**
     * Enters or leaves quiescence as the heartbeat proposes. This node enters it only if it has no pending work, and
     * reports the outcome in its reply.
     */
    void quiesce(Peer from, ElectionRpc.Heartbeat heartbeat, long now) {
        long since = heartbeat.term() == quiescenceTerm ? quiescenceRound : -1;
        if (heartbeat.round() < since || (heartbeat.round() == since && heartbeat.doze())) {
            // Reordered heartbeat. Within one round, the wake-up is always sent last.
            return;
        }
        quiescenceTerm = heartbeat.term();
        quiescenceRound = heartbeat.round();
        boolean before = quiescence != null;
        boolean quiescent = heartbeat.doze()
                && state.settings.mayQuiesce()
                && !state.retiring
                && !state.logIsStarting
                && state.fences.standsAt(state.term())
                && state.stalls.settled(now);
        quiescence = quiescent ? new Unanswered(from, heartbeat) : null;
        if (quiescent != before) {
            state.emit(new Effect.Doze(quiescent ? List.of(from.node()) : List.of()));
        }
    }

    /** The leader's node has fallen silent. It counts as heard until {@code since}, and learns that this node woke. */
    void silent(String node, long since, long now) {
        Unanswered last = quiescence;
        if (last == null || !last.from().node().equals(node)) {
            return;
        }
        wake(now);
        heardAt = since - heardAt > 0 ? since : heardAt;
        keepWaiting();
        state.reply(last.from(), replyTo(last.heartbeat(), now));
    }

    /**
     * Leaves quiescence and tells the leader. Either this node is shutting down and must not be chosen as successor, or
     * the leader is reported down and, if it is alive, should resume its heartbeats.
     */
    void leaveQuiescence(long now) {
        Unanswered last = quiescence;
        if (last != null) {
            wake(now);
            state.reply(last.from(), replyTo(last.heartbeat(), now));
        }
    }

    /** Leaves quiescence, and restarts the election timer without the grace period. */
    private void wake(long now) {
        if (quiescence != null) {
            quiescence = null;
            state.timer.reset(now);
            state.emit(new Effect.Doze(List.of()));
        }
    }

    /** The leader of the current term was heard. */
    void heard(String node, long now) {
        everHeard = true;
        heardAt = now;
        leaderDown.forget();
        leads(node);
        if (!announced && state.fences.standsAt(state.term())) {
            announce();
        }
    }

    /** This node has won the current term. */
    void won() {
        leaderDown.forget();
        leads(state.self.node());
        announced = true;
        state.emit(new Effect.Lead(state.term()));
        state.emit(new Effect.LeaderIs(state.term(), leader));
    }

    /**
     * Answers a heartbeat of the current term immediately if the fence has reached that term. Otherwise the newest
     * heartbeat is answered when it does: a node must not confirm a leader while its Log still accepts older terms.
     */
    void answer(Peer from, ElectionRpc.Heartbeat heartbeat, long now) {
        mark(heartbeat, now);
        if (state.fences.standsAt(state.term())) {
            state.reply(from, replyTo(heartbeat, now));
        } else {
            unanswered = new Unanswered(from, heartbeat);
        }
    }

    /**
     * Whether this round of the current leader arrived less than T ago, by this node's own clock. This distinguishes a
     * fresh {@code CampaignNow}, sent in response to the reply to that round, from a long-delayed one.
     */
    boolean answeredWithinTimeout(long round, long now) {
        Map.Entry<Long, Long> mark = marks.floorEntry(round);
        return marksTerm == state.term() && mark != null && now - mark.getValue() < state.timeout;
    }

    private void mark(ElectionRpc.Heartbeat heartbeat, long now) {
        if (heartbeat.term() != marksTerm) {
            marks.clear();
            marksTerm = heartbeat.term();
        }
        Map.Entry<Long, Long> last = marks.lastEntry();
        boolean later = last == null || heartbeat.round() > last.getKey();
        if (later && (last == null || now - last.getValue() >= state.timeout / 20)) {
            marks.put(heartbeat.round(), now);
            if (marks.size() > MARKS_MAX) {
                marks.pollFirstEntry();
            }
        }
    }

    /** Log has answered a fence. If that is at the current term, sends the deferred announcement and reply. */
    void fenceMoved(long now) {
        if (!state.fences.standsAt(state.term())) {
            return;
        }
        if (leader != null && !announced) {
            announce();
        }
        Unanswered waiting = unanswered;
        unanswered = null;
        if (waiting != null && waiting.heartbeat().term() == state.term()) {
            state.reply(waiting.from(), replyTo(waiting.heartbeat(), now));
        }
    }

    /** Clears the current leader, but remembers which node led the term and when a leader was last heard. */
    void forgetLeader(long now) {
        boolean told = announced;
        leader = null;
        announced = false;
        wake(now);
        if (told) {
            state.emit(new Effect.LeaderIs(state.term(), null));
        }
    }

    /** The reply to any heartbeat: this node's own term and status. */
    ElectionRpc.HeartbeatReply replyTo(ElectionRpc.Heartbeat heartbeat, long now) {
        return new ElectionRpc.HeartbeatReply(
                state.term(),
                heartbeat.round(),
                state.stalls.last(),
                state.stalls.applied(),
                !state.retiring && state.stalls.healthy(now),
                state.announcedPriority(now),
                quiescence != null);
    }

    private void leads(String node) {
        if (termLed == state.term() && leaderOfTerm != null && !leaderOfTerm.equals(node)) {
            throw new ForkDetected(
                    Halt.Fork.UNKNOWN,
                    "At most one leader can be elected in a term, but both " + leaderOfTerm + " and " + node
                            + " lead term " + termLed + ".");
        }
        termLed = state.term();
        leaderOfTerm = node;
        leader = node;
        heardFrom = node;
        state.timer.leaderKnown();
    }

    private void announce() {
        String node = leader;
        if (node == null) {
            return;
        }
        announced = true;
        state.emit(new Effect.Follow(state.term(), node));
        state.emit(new Effect.LeaderIs(state.term(), node));
    }
}
