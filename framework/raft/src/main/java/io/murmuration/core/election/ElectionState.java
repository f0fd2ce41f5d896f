package io.murmuration.core.election;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.ElectionRpc.Slowness;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.CatchUps;
import io.murmuration.core.model.time.Fitness;
import io.murmuration.core.model.time.LostTime;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state that the parts of one {@link Election} share: term and vote, fences, timer, configuration, and the
 * effects of the message being handled. Not thread-safe.
 */
final class ElectionState {
    final Peer self;
    final ElectionSettings settings;
    /** T in nanoseconds. */
    final long timeout;

    final TermAndVote ballots;
    final PendingFences fences = new PendingFences();
    final ElectionTimer timer;
    final StallDetector stalls;
    /** The pause after a transfer for a priority or a full disk. Outlasts the term, as the leadership may return. */
    long pause;

    long pausedAt;
    /** The commit index at which this node last gave way to a {@link SuccessorRule#bridge}. Outlasts the term. */
    long bridgedAt = -1;

    /** The pause after this node gave way for a full log, in which only a fit voter is tried. Outlasts the term. */
    long fullLogPause;

    long fullLogAt;

    /** The current configuration, as last reported by Log. */
    Members members = Members.NONE;
    /** Whether Log has reported the configuration since this Election started. */
    boolean informed;
    /** Whether this node may campaign: it is a voter in the current or the committed configuration. */
    boolean mayStand;
    /**
     * Whether this replica is shutting down or suspended. It no longer campaigns, and reports itself unfit to be a
     * successor.
     */
    boolean retiring;
    /** Only an AppendEntries ends this, and a quiescent leader sends none. */
    boolean logIsStarting;
    /** A replica without a state still campaigns, because no other voter may have its log. */
    boolean machineHasState = true;
    /** Whether this node is drained, so that its priority counts as 0. */
    boolean prioritySuspended;

    /** What to add to T before a leader, a quorum or an election counts as failed. */
    long allowance;

    /**
     * The periods in which this node led without hearing a quorum, as when the others are starved. Outlasts the term.
     */
    final LostTime quorumGaps;

    /** Rotates the order of equal successors, so that a node's groups do not all choose the same one. */
    int rotation;

    CatchUps catchUps = new CatchUps();
    Fitness fitness = new Fitness();
    final SlowLeaders longSteps = new SlowLeaders();
    final SlowLeaders slowFolds = new SlowLeaders();
    final SuccessorTrial trial;
    /** Whether the stall that made this replica give way has yet to end. */
    boolean stalledAsLeader;

    private List<Effect> effects = new ArrayList<>();
    private Role reportedRole = Role.FOLLOWER;
    private long reportedTerm;

    ElectionState(Peer self, ElectionSettings settings, Ballot recovered, RandomGenerator random) {
        this.self = self;
        this.settings = settings;
        this.timeout = settings.timeout().toNanos();
        this.ballots = new TermAndVote(recovered);
        this.timer = new ElectionTimer(timeout, random);
        this.stalls = new StallDetector(timeout);
        this.trial = new SuccessorTrial(timeout);
        this.quorumGaps = new LostTime(timeout / 2);
        this.reportedTerm = recovered.term();
    }

    long term() {
        return ballots.term();
    }

    int priority() {
        return prioritySuspended ? 0 : settings.priority();
    }

    /** Whether this node should lead only if no other can. A starved one would lose a leadership again. */
    boolean isUnfit(long now) {
        return campaignsLast(now) || allowance > 2 * timeout || stalls.machineIsSlow(now);
    }

    /** A starved node is late by itself. */
    boolean campaignsLast(long now) {
        return prioritySuspended || !fitness.isFit(now);
    }

    /** A clause that says why this node is unfit to lead, or null if it is fit. */
    @Nullable
    String whyUnfit(long now) {
        String stall = fitness.problem(now);
        if (stall != null || !isUnfit(now)) {
            return stall;
        }
        return prioritySuspended
                ? "it is drained"
                : allowance > 2 * timeout ? "it is starved of CPU" : "its last fold was slow";
    }

    void markUnfit(Object mark, String why, long now) {
        stalledAsLeader = true;
        if (!(mark instanceof SlowLeaders slow && slow.isGroupsWork(now))) {
            fitness.stalled(mark, why, timeout, now);
        }
    }

    /** Takes what a leader, which may be this node, says in a heartbeat. */
    void leaderSaid(Peer leader, Slowness slow, long now) {
        if (slow == Slowness.NONE) {
            return;
        }
        trial.leaderIsSlow(slow, leader.equals(self), now);
        SlowLeaders kind = slow == Slowness.LONG_STEP ? longSteps : slowFolds;
        boolean isMachine = slow == Slowness.LONG_STEP || slow == Slowness.SLOW_FOLDS;
        if (isMachine && kind.add(leader, members, timeout, now)) {
            fitness.withdraw(kind);
        }
    }

    /** The priority in heartbeat replies. */
    int announcedPriority(long now) {
        if (isUnfit(now)) {
            return HeartbeatReply.UNFIT;
        }
        return catchUps.includes(self.node(), now) ? HeartbeatReply.CATCHING_UP : settings.priority();
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    void emitAll(List<Effect> more) {
        effects.addAll(more);
    }

    /** Returns and clears the effects emitted since the last call. */
    List<Effect> take() {
        List<Effect> decided = List.copyOf(effects);
        effects = new ArrayList<>();
        return decided;
    }

    /** Reports role and term if one of them has changed. */
    void report(Role role, String why) {
        if (role != reportedRole || term() != reportedTerm) {
            reportedRole = role;
            reportedTerm = term();
            emit(new Effect.Became(reportedRole, reportedTerm, why));
        }
    }

    void warn(String what) {
        emit(new Effect.Warn(what));
    }

    /** Sends without waiting for the disk. */
    void send(Peer to, ElectionRpc message) {
        emit(new Effect.Send(to.node(), message));
    }

    /** Sends a reply once the current term is durable. */
    void reply(Peer to, ElectionRpc message) {
        emitIfReady(ballots.onceTermIsDurable(new Effect.Send(to.node(), message)));
    }

    /** Sends a reply once the current vote is durable. */
    void replyVote(Peer to, ElectionRpc message) {
        emitIfReady(ballots.onceVoteIsDurable(new Effect.Send(to.node(), message)));
    }

    /** Changes the term and vote in memory and persists them. */
    void cast(Ballot next, long now) {
        emit(ballots.change(next, now));
    }

    /** Releases the replies that waited for this write, and returns whether it completes a vote for another node. */
    boolean written(long sequence, long now) {
        boolean before = ballots.settled();
        emitAll(ballots.written(sequence, now));
        Peer chosen = ballots.current().votedFor();
        return !before && ballots.settled() && chosen != null && !chosen.equals(self);
    }

    /** Requests a fence at the current term from Log, as soon as that term is durable. */
    long fence(FencePurpose purpose, long now) {
        long attempt = fences.open(term(), purpose);
        if (ballots.termIsDurable()) {
            emitAll(fences.ask(term(), now));
        }
        return attempt;
    }

    void probeHealth(long now) {
        trial.judge(fitness, term(), stalls.commit(), now);
        if (stalledAsLeader) {
            fitness.stillStalled(now);
            stalledAsLeader = !stalls.healthy(now);
        }
        if (stalls.asksLog(now)) {
            emit(new Effect.AskLogPulse());
        }
        if (stalls.asksMachine(now)) {
            emit(new Effect.AskMachinePulse());
        }
    }

    private void emitIfReady(@Nullable Effect effect) {
        if (effect != null) {
            emit(effect);
        }
    }
}
