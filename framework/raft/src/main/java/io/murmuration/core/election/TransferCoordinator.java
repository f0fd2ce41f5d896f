package io.murmuration.core.election;

import io.murmuration.core.election.VoterStatus.Standing;
import io.murmuration.core.model.ElectionRpc.CampaignNow;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.ElectionRpc.Slowness;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Fitness;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to transfer leadership, and to which voter (thesis 3.10). One per leadership. Not thread-safe.
 *
 * <p>Log normally catches the successor up first, so that no entry is lost. If Log or its disk is stalled, or no
 * entries reach a majority, the successor is told to campaign with the log that it has. If no voter could win, this
 * node remains leader: a stalled leader is better than none.
 *
 * <p>A leader that gives way because of a stall marks its node as unfit to lead, unless the group's work is slow. A
 * stall moves the leadership to the best voter that can take it, and every other automatic transfer only to a fit one.
 */
final class TransferCoordinator {
    /** How many election timeouts pass between two automatic transfers, at least. */
    private static final int RETRY_TIMEOUTS = 10;
    /** For how many election timeouts a voter with a higher priority must have been fit without interruption. */
    private static final int STEADY_TIMEOUTS = 2;

    private static final int PAUSE_DOUBLINGS_MAX = 6;
    private static final int FULL_LOG_DOUBLINGS_MAX = 4;

    private final ElectionState state;
    private final LongSupplier round;
    private final LongFunction<Collection<VoterStatus>> voters;
    private final Lease lease;
    private final AppliedLag lag;
    /** The chosen successor, from the time when Log or the successor itself is told. */
    private @Nullable Peer successor;
    /** Whether {@code CampaignNow} is being sent to the successor. */
    private boolean campaigns;

    /** A request that came before the first answer to this leader's heartbeats. */
    private HandOverStep.@Nullable Wanted early;

    private final long electedAt;
    /** The end of the log at the election. This node answers no caller until it has applied that much. */
    private final long inherited;

    private List<Peer> replaying = List.of();
    private List<Peer> yielding = List.of();
    private List<Peer> stalled = List.of();
    private boolean lagging;
    /** The fit voter with the highest priority above this node's, and since when it has been that. */
    private @Nullable Peer preferred;

    private long preferredSince;
    /** When this leader may next give way. A transfer by priority has its own pause, which must not delay that. */
    private long retryAt;

    /** Whether the successor must campaign because this leader commits nothing. */
    private boolean urgent;

    private boolean leaving;
    private boolean stuckReported;
    /** Whether this leader has tried to give way for a full log. It repeats a failed transfer without a pause. */
    private boolean leavesFullLog;

    /** The commit index at which it was last reported that nothing commits. */
    private long greyAt = -1;

    /** The one at which a successor was last told to campaign for that. Until then, the search for one goes on. */
    private long greyTriedAt = -1;

    private long until;
    private long tellAt;
    private long checkAt;

    /** Until when Log's last reports of slow and of delayed answers hold. */
    private long slowUntil;

    private long delayedUntil;

    /**
     * @param voters returns the other voters that were heard within T of a given time
     * @param lease is given up when the successor is told to campaign
     */
    TransferCoordinator(
            ElectionState state,
            LongFunction<Collection<VoterStatus>> voters,
            LongSupplier round,
            Lease lease,
            long now) {
        this.round = round;
        this.state = state;
        this.voters = voters;
        this.lease = lease;
        this.lag = new AppliedLag(state, now);
        this.checkAt = now;
        this.slowUntil = now;
        this.delayedUntil = now;
        this.electedAt = now;
        this.retryAt = now;
        this.inherited = state.stalls.last().index();
    }

    /** Starts, repeats or abandons a transfer as needed. Does so at most every T/20, since rounds can be frequent. */
    void check(long now) {
        if (now - checkAt < 0) {
            return;
        }
        checkAt = now + state.timeout / 20;
        lag.sample(now);
        if (early != null) {
            wanted(early, now);
        }
        if (successor != null && now - until >= 0) {
            failed();
        }
        if (campaigns) {
            tell(now);
            return;
        }
        Collection<VoterStatus> heard = voters.apply(now);
        if (transferWithoutCatchUp(heard, now) || successor != null) {
            return;
        }
        if (leaving) {
            leave(heard, now);
        } else {
            transferAfterCatchUp(heard, now);
        }
    }

    void heard(Peer from, FollowerContact follower, HeartbeatReply reply, long now) {
        lag.heard(from, follower, reply, now);
        boolean stalls = lag.isStalled(follower, reply, now) && state.members.votes(from);
        if (stalls != stalled.contains(from)) {
            stalled = Stream.concat(stalled.stream(), Stream.of(from))
                    .filter(voter -> stalls || !voter.equals(from))
                    .toList();
            answer(new HandOverStep.Stalled(stalled));
        }
    }

    /** Tells Log when the learners that lag behind with their applied index have changed. */
    void checkLearners(ToLongFunction<Peer> applied) {
        if (state.members.learners().isEmpty() && replaying.isEmpty()) {
            return;
        }
        List<Peer> behind = state.members.learners().stream()
                .filter(learner -> lag.isBehind(applied.applyAsLong(learner)))
                .toList();
        if (!behind.equals(replaying)) {
            replaying = behind;
            answer(new HandOverStep.Replaying(behind));
        }
    }

    /** Tells Log when the quorum begins or ceases to lag behind. */
    void checkVoters(long now) {
        if (lag.quorumLags(voters.apply(now), now) != lagging) {
            lagging = !lagging;
            answer(new HandOverStep.Lagging(lagging));
        }
    }

    /** Judges how well a voter would lead. */
    Standing standing(Peer voter, HeartbeatReply said, long now) {
        if (!said.healthy() || !state.members.voters().contains(voter)) {
            return Standing.UNABLE;
        } else if (lag.isBehind(said.applied())) {
            return Standing.BEHIND;
        } else if (said.isUnfit() || yielding.contains(voter)) {
            return Standing.UNFIT;
        }
        return catchesUp(voter, said, now) ? Standing.CATCHING_UP_ELSEWHERE : Standing.FIT;
    }

    /** The best voter that is known to be fit. Slow leaders would rotate if voters could not say that they are not. */
    @Nullable
    Peer fitVoter(long now) {
        return fitVoter(0, now);
    }

    private @Nullable Peer fitVoter(int priorityMin, long now) {
        return SuccessorRule.best(
                        voters.apply(now),
                        voter -> voter.isFit() && voter.said().priority() >= priorityMin)
                .orElse(null);
    }

    /** What this leader says about itself in heartbeats. */
    Slowness slowness(long now) {
        Slowness machine = state.stalls.slowness(now);
        if (machine != Slowness.NONE || now - delayedUntil >= 0) {
            return machine;
        }
        return now - slowUntil < 0 ? Slowness.SLOW_ANSWERS : Slowness.DELAYED_ANSWERS;
    }

    /** Whether no transfer is in progress or pending. */
    boolean isIdle(long now) {
        return successor == null && early == null && !leaving && successorOfYielding(now) == null;
    }

    /** Handles Log's step in a transfer. */
    void step(HandOverStep step, long now) {
        if (step instanceof HandOverStep.Wanted wanted) {
            wanted(wanted, now);
        } else if (step instanceof HandOverStep.Level level && !campaigns) {
            // Log holds commands back for this voter, even if its GivenUp for an earlier one has crossed the choice.
            campaign(level.to(), false, now);
        } else if (step instanceof HandOverStep.Yielding known) {
            yielding = known.voters();
        } else if (step instanceof HandOverStep.LogStaysFull) {
            leaveFullLog(now);
        } else if (step instanceof HandOverStep.AnswersSlowly slow) {
            trySuccessor(slow, now);
        } else if (step instanceof HandOverStep.GivenUp && successor != null) {
            failed();
        }
    }

    /** This node is shutting down: transfers leadership to the best successor, if there is one. */
    void retire(long now) {
        leaving = true;
        if (successor == null) {
            leave(voters.apply(now), now);
        }
    }

    private void wanted(HandOverStep.Wanted request, long now) {
        String to = request.to();
        early = null;
        if (successor != null) {
            answer(new HandOverStep.Nobody("A leadership transfer to " + successor.node()
                    + " is already in progress. Retry when it has finished."));
            return;
        }
        Collection<VoterStatus> heard = voters.apply(now);
        List<VoterStatus> named = heard.stream()
                .filter(status -> request.among().contains(status.peer().node()))
                .toList();
        Optional<Peer> chosen = request.among().isEmpty()
                ? SuccessorRule.best(heard, any -> true)
                : SuccessorRule.best(named, voter -> isCaughtUp(voter, now));
        if (state.prioritySuspended
                && to != null
                && named.stream().anyMatch(voter -> voter.said().isUnfit())
                && fitVoter(now) != null) {
            // A drain names the voters in turn.
            answer(new HandOverStep.Nobody(to + " is unfit to lead, so this drained node prefers another voter."
                    + " Choose that one, or cancel the drain."));
        } else if (chosen.isPresent()) {
            choose(chosen.get(), now);
        } else if (now - electedAt < state.timeout / 2 + state.allowance) {
            early = request;
        } else {
            answer(refusal(to, named));
        }
    }

    /** A request that names an unfit voter is obeyed, because its sender may know that the cause has ended. */
    private boolean isCaughtUp(VoterStatus voter, long now) {
        return voter.standing() != Standing.BEHIND && !catchesUp(voter.peer(), voter.said(), now);
    }

    /** Whether a voter's node is catching up in a group that this node leads, or says so about any other. */
    private boolean catchesUp(Peer voter, HeartbeatReply said, long now) {
        return said.priority() == HeartbeatReply.CATCHING_UP || state.catchUps.includes(voter.node(), now);
    }

    private HandOverStep refusal(@Nullable String to, List<VoterStatus> named) {
        if (to == null) {
            return new HandOverStep.Nobody(
                    "No other voter is healthy and answers heartbeats, so none can lead. Start another voter and"
                            + " retry.");
        } else if (named.isEmpty()) {
            return new HandOverStep.NotYet(
                    to + " does not answer heartbeats, so it cannot lead. Check that it is running, or choose another"
                            + " voter.",
                    true);
        }
        VoterStatus voter = named.get(0);
        if (!voter.canLead()) {
            return new HandOverStep.Nobody(
                    to + " reports that it is shutting down, or that its disk, Log or fold is stalled, so it should not"
                            + " lead. Check that node, or choose another voter.");
        }
        String lags = voter.standing() == Standing.BEHIND
                ? " has applied the log only up to index " + voter.said().applied()
                : " is catching up in other groups";
        return new HandOverStep.NotYet(to + lags + ". The transfer starts when it has caught up.", false);
    }

    private void leave(Collection<VoterStatus> heard, long now) {
        SuccessorRule.best(heard, any -> true)
                .ifPresentOrElse(best -> choose(best, now), () -> state.emit(new Effect.Relieved()));
    }

    /** If Log, its disk or replication is stalled, tells a successor to campaign without catching up. */
    private boolean transferWithoutCatchUp(Collection<VoterStatus> heard, long now) {
        boolean log = state.stalls.logHangs(now);
        boolean disk = state.stalls.diskHangs(now);
        boolean grey = greyTriedAt != state.stalls.commit()
                && state.stalls.nothingCommits(now)
                && SuccessorRule.isQuorum(state.members, state.self, heard);
        if ((!log && !disk && !grey) || now - retryAt < 0) {
            return false;
        }
        Peer winner = SuccessorRule.winner(state.members, heard).orElse(null);
        if (grey && !log && !disk) {
            winner = winner == null ? bridge(heard) : winner;
            if (winner == null && greyAt == state.stalls.commit()) {
                return false;
            }
            greyAt = state.stalls.commit();
            greyTriedAt = winner == null ? greyTriedAt : greyAt;
            state.warn("Entries have waited for a majority for " + millis(StallDetector.GREY_TIMEOUTS)
                    + " ms although a majority answers heartbeats. Check the followers' disks and the connections"
                    + " that carry the log. " + whoTakesOver(winner));
        } else {
            reportStuck(
                    (log ? "This node's Log has not answered for " : "This node's disk has finished no write for ")
                            + millis(StallDetector.STALL_TIMEOUTS) + " ms. Check this node's disk.",
                    winner);
        }
        if (winner == null) {
            return false;
        }
        retryAt = now + RETRY_TIMEOUTS * state.timeout;
        state.markUnfit(state, log ? "its Log stalled" : disk ? "its disk stalled" : "nothing was committed", now);
        campaign(winner, true, now);
        return true;
    }

    /** Tried once per commit index: if the silent voters are down, new leaders would only restart a catch-up. */
    private @Nullable Peer bridge(Collection<VoterStatus> heard) {
        long commit = state.stalls.commit();
        Optional<Peer> bridge = SuccessorRule.bridge(state.members, state.self, commit, heard);
        if (bridge.isEmpty() || state.bridgedAt == commit) {
            return null;
        }
        state.bridgedAt = commit;
        return bridge.get();
    }

    /** Starts a regular transfer if this node is a bad leader, or yields, or a voter has a higher priority. */
    private void transferAfterCatchUp(Collection<VoterStatus> heard, long now) {
        Peer higherPriority = steadilyPreferred(heard, now);
        if (now - retryAt < 0) {
            return;
        }
        Peer fit = fitVoter(now);
        Peer ready = replays(now) ? SuccessorRule.appliedMore(inherited, heard).orElse(null) : null;
        boolean folds = state.stalls.foldsCrawl(now) && !state.slowFolds.isGroupsWork(now);
        Peer better = higherPriority != null ? higherPriority : successorOfYielding(now);
        if (state.stalls.machineHangs(now)) {
            String fold = state.stalls.currentFold();
            Peer ahead =
                    SuccessorRule.appliedMore(state.stalls.applied(), heard).orElse(null);
            reportStuck(
                    "This node has applied no command for " + millis(StallDetector.STALL_TIMEOUTS) + " ms. "
                            + (fold.isEmpty()
                                    ? "Check whether its fold or a query hangs, or its entities wait for memory."
                                    : fold),
                    ahead);
            if (ahead != null) {
                state.markUnfit(state.longSteps, "a fold or query stalled", now);
                giveWay(ahead, now);
            }
        } else if (ready != null) {
            reportStuck(
                    state.machineHasState
                            ? "This node is still applying the log from before its election."
                            : "This node has no state, and waits for another member's snapshot.",
                    ready);
            giveWay(ready, now);
        } else if (fit != null && (folds || state.stalls.diskCrawls(now))) {
            String crawl = folds ? "its folds were slow" : "its disk fell behind the quorum";
            reportStuck(
                    "This node is a slow leader, because " + crawl + ". Check its disk, and what its folds wait for.",
                    fit);
            state.markUnfit(folds ? state.slowFolds : state, crawl, now);
            giveWay(fit, now);
        } else if (better != null && (state.pause == 0 || now - state.pausedAt >= state.pause)) {
            state.pause = Fitness.nextPause(
                    RETRY_TIMEOUTS * state.timeout,
                    PAUSE_DOUBLINGS_MAX,
                    state.pause,
                    now - state.pausedAt - state.pause);
            state.pausedAt = now;
            choose(better, now);
        } else if (state.stalls.healthy(now)) {
            stuckReported = false;
        }
    }

    /** A voter may be unfit because its log is full too, so this node tries such voters ever more rarely. */
    private void leaveFullLog(long now) {
        boolean pauses = !leavesFullLog && state.fullLogPause > 0 && now - state.fullLogAt < state.fullLogPause;
        Peer to = pauses
                ? fitVoter(now)
                : SuccessorRule.best(
                                voters.apply(now),
                                voter -> voter.standing() != Standing.BEHIND && !yielding.contains(voter.peer()))
                        .orElse(null);
        if (to == null || successor != null) {
            return;
        }
        if (!leavesFullLog) {
            leavesFullLog = true;
            state.fullLogPause = Fitness.nextPause(
                    Fitness.UNFIT_TIMEOUTS * state.timeout,
                    FULL_LOG_DOUBLINGS_MAX,
                    state.fullLogPause,
                    now - state.fullLogAt - state.fullLogPause);
        }
        state.fullLogAt = now;
        state.warn("This node refuses all commands, because its log is full and no snapshot has made room. Check"
                + " why its snapshots fail or are slow. " + whoTakesOver(to));
        state.markUnfit(state, "its log stayed full", now);
        giveWay(to, now);
    }

    /** A node whose own timers are late is short of CPU, which may pass, or be the same on the others. */
    private void trySuccessor(HandOverStep.AnswersSlowly report, long now) {
        delayedUntil = now + StallDetector.STALL_TIMEOUTS * state.timeout;
        slowUntil = report.slowNanos() > 0 ? delayedUntil : slowUntil;
        if (!state.trial.isDue(report, now) || state.slowFolds.isGroupsWork(now) || state.allowance > 0) {
            return;
        }
        // A priority may be meant to keep the leader near its callers, so it outweighs a latency that fails none.
        int priorityMin = report.failingNanos() > 0 ? 0 : state.priority();
        Peer fit = fitVoter(priorityMin, now);
        if (fit != null
                && successor == null
                && now - retryAt >= 0
                && state.fitness.beginTrial(state.trial.pause(report), now)) {
            state.warn("This leader has answered slowly for " + report.slowNanos() / 1_000_000 + " ms, so another voter"
                    + " is tried. If that one does better, check this node's CPU, disk and network. If not, the cause"
                    + " is the load. " + whoTakesOver(fit));
            state.markUnfit(state.trial, "it answered slowly", now);
            state.trial.begin(
                    state.term(),
                    state.stalls.commit(),
                    report,
                    state.members.voters().size(),
                    now);
            giveWay(fit, now);
        }
    }

    /**
     * Votes compare only logs, so a node can win before it has applied its log. Its progress hides that stall. One
     * without a state gets no time to catch up.
     */
    private boolean replays(long now) {
        long grace = StallDetector.STALL_TIMEOUTS * (state.timeout + state.allowance);
        return !state.machineHasState
                || (state.stalls.applied() < inherited && state.stalls.appliedAsOf(now) - electedAt >= grace);
    }

    /** The successor of a leader with a full disk or an unfit release. The voters have T to announce the same. */
    private @Nullable Peer successorOfYielding(long now) {
        return yielding.contains(state.self) && now - electedAt >= state.timeout
                ? SuccessorRule.best(voters.apply(now), voter -> !yielding.contains(voter.peer()))
                        .orElse(null)
                : null;
    }

    private @Nullable Peer steadilyPreferred(Collection<VoterStatus> heard, long now) {
        Peer current = SuccessorRule.preferred(state.priority(), heard).orElse(null);
        if (current == null || !current.equals(preferred)) {
            preferred = current;
            preferredSince = now;
        }
        return now - preferredSince >= STEADY_TIMEOUTS * state.timeout ? current : null;
    }

    private void giveWay(Peer to, long now) {
        retryAt = now + RETRY_TIMEOUTS * state.timeout;
        choose(to, now);
    }

    private static String whoTakesOver(@Nullable Peer successor) {
        return successor == null
                ? "No healthy voter can take over, so this node remains leader."
                : "Transferring leadership to " + successor.node() + ".";
    }

    /** Warns once per stall, whether or not a transfer follows. */
    private void reportStuck(String what, @Nullable Peer to) {
        if (!stuckReported) {
            stuckReported = true;
            state.warn(what + " " + whoTakesOver(to));
        }
    }

    private long millis(int timeouts) {
        return timeouts * state.timeout / 1_000_000;
    }

    private void choose(Peer to, long now) {
        successor = to;
        until = now + 3 * state.timeout;
        answer(new HandOverStep.Chosen(to));
    }

    private void campaign(Peer to, boolean commitsNothing, long now) {
        urgent = commitsNothing;
        successor = to;
        campaigns = true;
        until = now + state.timeout;
        tellAt = now;
        tell(now);
    }

    /**
     * The message may be lost, so it is repeated every T/10 until a higher term arrives. It names a round that the
     * successor must have received lately. If it is urgent, that is not the last answered one, because the replies may
     * be what is late.
     */
    private void tell(long now) {
        Peer to = successor;
        if (to != null && now - tellAt >= 0) {
            lease.forgo();
            tellAt = now + state.timeout / 10;
            voters.apply(now).stream()
                    .filter(status -> status.peer().equals(to))
                    .forEach(status -> state.send(
                            to,
                            new CampaignNow(
                                    state.term(),
                                    urgent ? round.getAsLong() : status.said().round())));
        }
    }

    /** The successor did not take over, so this node remains leader. */
    private void failed() {
        successor = null;
        campaigns = false;
    }

    private void answer(HandOverStep step) {
        state.emit(new Effect.HandOver(state.term(), step));
    }
}
