package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.CampaignNow;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to transfer leadership, and to which voter (thesis 3.10). One per leadership. Not thread-safe.
 *
 * <p>Log normally catches the successor up first, so that no entry is lost. If Log or its disk is stalled, or no
 * entries reach a majority, the successor is told to campaign with the log that it has. If no voter could win, this
 * node remains leader: a stalled leader is better than none.
 */
final class TransferCoordinator {
    private final ElectionState state;
    private final LongFunction<Collection<VoterStatus>> voters;
    private final Lease lease;
    private final PriorityTransfer preference;
    private final AppliedLag lag;
    /** The chosen successor, from the time when Log or the successor itself is told. */
    private @Nullable Peer successor;
    /** Whether {@code CampaignNow} is being sent to the successor. */
    private boolean campaigns;

    /** A request that came before the first answer to this leader's heartbeats. */
    private HandOverStep.@Nullable Wanted early;

    private final long earlyUntil;
    private List<Peer> replaying = List.of();
    private List<Peer> yielding = List.of();
    private boolean lagging;
    private boolean preferred;
    private boolean leaving;
    private boolean stuckReported;

    /** The commit index at which it was last reported that nothing commits. */
    private long greyAt = -1;

    private long until;
    private long tellAt;
    private long checkAt;

    /**
     * @param voters returns the other voters that were heard within T of a given time
     * @param lease is given up when the successor is told to campaign
     */
    TransferCoordinator(ElectionState state, LongFunction<Collection<VoterStatus>> voters, Lease lease, long now) {
        this.state = state;
        this.voters = voters;
        this.lease = lease;
        this.preference = new PriorityTransfer(state, now);
        this.lag = new AppliedLag(state, now);
        this.checkAt = now;
        this.earlyUntil = now + state.timeout / 2;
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
            failed(now);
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

    /** Tells Log when a member begins or ceases to lag behind with its applied index. */
    void checkLag(Collection<FollowerContact> followers, long now) {
        if (lag.anyLags(followers, now) != lagging) {
            lagging = !lagging;
            answer(new HandOverStep.Lagging(lagging));
        }
    }

    /** Whether no transfer is in progress or pending. */
    boolean isIdle() {
        return successor == null && early == null && !leaving;
    }

    /** Handles Log's step in a transfer. */
    void step(HandOverStep step, long now) {
        if (step instanceof HandOverStep.Wanted wanted) {
            wanted(wanted, now);
        } else if (step instanceof HandOverStep.Level level && level.to().equals(successor)) {
            campaign(level.to(), now);
        } else if (step instanceof HandOverStep.Yielding known) {
            yielding = known.voters();
        } else if (step instanceof HandOverStep.GivenUp && successor != null) {
            failed(now);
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
        List<VoterStatus> named =
                heard.stream().filter(status -> status.peer().node().equals(to)).toList();
        Optional<Peer> chosen = to == null ? best(heard, now) : SuccessorRule.furthest(lag.caughtUp(named, now));
        if (chosen.isPresent()) {
            choose(chosen.get(), now);
        } else if (now - earlyUntil < state.allowance) {
            early = request;
        } else {
            answer(refusal(to, named));
        }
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
        } else if (named.get(0).fit() && !lag.isBehind(named.get(0).said().applied())) {
            return new HandOverStep.NotYet(
                    to + " is catching up in other groups. The transfer starts when it has caught up.", false);
        } else if (named.get(0).fit()) {
            return new HandOverStep.NotYet(
                    to + " has applied the log only up to index "
                            + named.get(0).said().applied() + ". The transfer starts when it has caught up.",
                    false);
        }
        return new HandOverStep.Nobody(
                to + " reports that it is shutting down, or that its disk, Log or fold is stalled, so it should not"
                        + " lead. Check that node, or choose another voter.");
    }

    private Optional<Peer> best(Collection<VoterStatus> heard, long now) {
        List<VoterStatus> ready = lag.caughtUp(heard, now);
        return SuccessorRule.furthest(notYielding(ready))
                .or(() -> SuccessorRule.furthest(ready))
                .or(() -> SuccessorRule.furthest(lag.caughtUpInThisGroup(heard)))
                .or(() -> SuccessorRule.furthest(heard));
    }

    private List<VoterStatus> notYielding(Collection<VoterStatus> heard) {
        return heard.stream().filter(voter -> !yielding.contains(voter.peer())).toList();
    }

    private void leave(Collection<VoterStatus> heard, long now) {
        best(heard, now).ifPresentOrElse(best -> choose(best, now), () -> state.emit(new Effect.Relieved()));
    }

    /** If Log, its disk or replication is stalled, tells a successor to campaign without catching up. */
    private boolean transferWithoutCatchUp(Collection<VoterStatus> heard, long now) {
        boolean log = state.stalls.logHangs(now);
        boolean disk = state.stalls.diskHangs(now);
        boolean grey = greyAt != state.stalls.commit() && state.stalls.nothingCommits(now) && majorityAnswers(heard);
        if (!log && !disk && !grey) {
            return false;
        }
        if (state.cooldown.lasts(now)) {
            return false;
        }
        Peer winner = SuccessorRule.winner(state.members, heard).orElse(null);
        if (grey && !log && !disk) {
            greyAt = state.stalls.commit();
            winner = winner == null ? bridge(heard) : winner;
            state.warn("Entries have waited for a majority for " + millis(StallDetector.GREY_TIMEOUTS)
                    + " ms although a majority answers heartbeats. Check the followers' disks and the connections"
                    + " that carry the log. " + whoTakesOver(winner));
        } else {
            reportStuck((log ? "This node's Log has not answered for " : "This node's disk has finished no write for ")
                    + millis(StallDetector.STALL_TIMEOUTS) + " ms. Check this node's disk. " + whoTakesOver(winner));
        }
        if (winner == null) {
            return false;
        }
        state.cooldown.begin(TransferCooldown.TIMEOUTS * state.timeout, now);
        campaign(winner, now);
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

    /** Starts a regular transfer if the fold is stalled or far behind, or a voter has a higher priority. */
    private void transferAfterCatchUp(Collection<VoterStatus> heard, long now) {
        boolean hangs = state.stalls.machineHangs(now);
        Peer ready = lag.readySooner(heard, now).orElse(null);
        Peer higherPriority =
                preference.now(notYielding(lag.caughtUp(heard, now)), now).orElse(null);
        if (state.cooldown.lasts(now)) {
            return;
        }
        if (hangs) {
            Peer ahead =
                    SuccessorRule.appliedMore(state.stalls.applied(), heard).orElse(null);
            String fold = state.stalls.currentFold();
            reportStuck("This node has applied no command for " + millis(StallDetector.STALL_TIMEOUTS) + " ms. "
                    + (fold.isEmpty()
                            ? "Check whether its fold or a query hangs, or its entities wait for memory."
                            : fold)
                    + " "
                    + whoTakesOver(ahead));
            if (ahead != null) {
                state.cooldown.begin(TransferCooldown.TIMEOUTS * state.timeout, now);
                choose(ahead, now);
            }
        } else if (ready != null) {
            reportStuck("This node is still applying the log from before its election. " + whoTakesOver(ready));
            state.cooldown.begin(TransferCooldown.TIMEOUTS * state.timeout, now);
            choose(ready, now);
        } else if (higherPriority != null) {
            state.cooldown.begin(TransferCooldown.TIMEOUTS * state.timeout, now);
            preferred = true;
            choose(higherPriority, now);
        } else if (state.stalls.healthy(now)) {
            stuckReported = false;
        }
    }

    private boolean majorityAnswers(Collection<VoterStatus> heard) {
        return Quorum.reached(state.members, voter -> voter.equals(state.self) || SuccessorRule.has(heard, voter));
    }

    private static String whoTakesOver(@Nullable Peer successor) {
        return successor == null
                ? "No healthy voter can take over, so this node remains leader."
                : "Transferring leadership to " + successor.node() + ".";
    }

    /** Warns once per stall, whether or not a transfer follows. */
    private void reportStuck(String what) {
        if (!stuckReported) {
            stuckReported = true;
            state.warn(what);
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

    private void campaign(Peer to, long now) {
        successor = to;
        campaigns = true;
        until = now + state.timeout;
        tellAt = now;
        tell(now);
    }

    /** The message may be lost, so it is repeated every T/10 until a higher term arrives. */
    private void tell(long now) {
        Peer to = successor;
        if (to != null && now - tellAt >= 0) {
            lease.forgo();
            tellAt = now + state.timeout / 10;
            voters.apply(now).stream()
                    .filter(status -> status.peer().equals(to))
                    .forEach(status -> state.send(
                            to, new CampaignNow(state.term(), status.said().round())));
        }
    }

    /** The successor did not take over, so this node remains leader. */
    private void failed(long now) {
        if (preferred) {
            preference.failed(now);
        }
        successor = null;
        campaigns = false;
        preferred = false;
    }

    private void answer(HandOverStep step) {
        state.emit(new Effect.HandOver(state.term(), step));
    }
}
