package io.murmuration.core.election;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of one {@link Election} share: the ballot, the fences, the timer, the members, and the effects decided
 * so far while one message is handled. Mutable.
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
    /** Since the last hand-over of this node's own accord, across terms. */
    final TransferCooldown cooldown = new TransferCooldown();
    /** The members in force in Log, as it last said. */
    Members members = Members.NONE;
    /** Whether Log has told the members since this Election started. */
    boolean informed;
    /** Whether this node may stand for election: it votes, or did by the members that are committed. */
    boolean mayStand;
    /** Whether this node is being stopped: it stands no more, and says that nobody should choose it. */
    boolean retiring;

    private List<Effect> effects = new ArrayList<>();
    private Role toldRole = Role.FOLLOWER;
    private long toldTerm;

    ElectionState(Peer self, ElectionSettings settings, Ballot recovered, RandomGenerator random) {
        this.self = self;
        this.settings = settings;
        this.timeout = settings.timeout().toNanos();
        this.ballots = new TermAndVote(recovered);
        this.timer = new ElectionTimer(timeout, random);
        this.stalls = new StallDetector(timeout);
        this.toldTerm = recovered.term();
    }

    long term() {
        return ballots.term();
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    void emitAll(List<Effect> more) {
        effects.addAll(more);
    }

    /** What was decided since the last call. */
    List<Effect> take() {
        List<Effect> decided = List.copyOf(effects);
        effects = new ArrayList<>();
        return decided;
    }

    /** Reports role and term if one of them has changed. */
    void report(Role role, String why) {
        if (role != toldRole || term() != toldTerm) {
            toldRole = role;
            toldTerm = term();
            emit(new Effect.Became(toldRole, toldTerm, why));
        }
    }

    /** Tells the operator. */
    void warn(String what) {
        emit(new Effect.Warn(what));
    }

    /** Says something that waits for nothing. */
    void send(Peer to, ElectionRpc message) {
        emit(new Effect.Send(to.node(), message));
    }

    /** Answers with the current term, once that term is durable. */
    void reply(Peer to, ElectionRpc message) {
        emitIfReady(ballots.onceTermIsDurable(new Effect.Send(to.node(), message)));
    }

    /** Answers with a vote, or behind one, once that vote is durable. */
    void replyVote(Peer to, ElectionRpc message) {
        emitIfReady(ballots.onceVoteIsDurable(new Effect.Send(to.node(), message)));
    }

    /** Changes the ballot in memory and has it written. */
    void cast(Ballot next, long now) {
        emit(ballots.change(next, now));
    }

    /**
     * The Store has made a ballot durable: what waited for that leaves. If it is a vote for another node, that one is
     * waited for from now on: it could not win before.
     */
    void written(long sequence, long now) {
        boolean before = ballots.settled();
        emitAll(ballots.written(sequence));
        Peer chosen = ballots.current().votedFor();
        if (!before && ballots.settled() && chosen != null && !chosen.equals(self)) {
            timer.restart(now);
        }
    }

    /** Asks Log for a fence of the current term, at once if that term is durable. */
    long fence(FencePurpose purpose, long now) {
        long attempt = fences.open(term(), purpose);
        if (ballots.termIsDurable()) {
            emitAll(fences.ask(term(), now));
        }
        return attempt;
    }

    void askPulses(long now) {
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
