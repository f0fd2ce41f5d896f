package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.CampaignNow;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.Collection;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Who is to lead after this leader, and when (thesis 3.10). Mutable, one for each leadership.
 *
 * <p>Log brings the successor level first, so that nothing is lost, unless it is Log or its disk that hangs. Then, and
 * if nothing reaches a majority, the successor is told to campaign as it is. If there is nobody who could win, this
 * node stays: a hung leader is better than none.
 */
final class TransferCoordinator {
    private final ElectionState state;
    private final LongFunction<Collection<VoterStatus>> voters;
    private final Lease lease;
    private final PriorityTransfer preference;
    /** Who is to take over, from the moment when Log, or the node itself, is told. */
    private @Nullable Peer successor;
    /** Whether it is told to campaign, again and again. */
    private boolean campaigns;

    private boolean preferred;
    private boolean leaving;
    private boolean stuckReported;
    private boolean greyReported;
    private long until;
    private long tellAt;
    private long lookAt;

    /**
     * @param voters the other voters that were heard within T, at a moment
     * @param lease ends when somebody is told to campaign
     */
    TransferCoordinator(ElectionState state, LongFunction<Collection<VoterStatus>> voters, Lease lease, long now) {
        this.state = state;
        this.voters = voters;
        this.lease = lease;
        this.preference = new PriorityTransfer(state, now);
        this.lookAt = now;
    }

    /** Looks whether somebody else should lead, or is to be told again. As cheap as rounds for reads are frequent. */
    void look(long now) {
        if (now - lookAt < 0) {
            return;
        }
        lookAt = now + state.timeout / 20;
        if (successor != null && now - until >= 0) {
            failed(now);
        }
        if (campaigns) {
            tell(now);
            return;
        }
        Collection<VoterStatus> heard = voters.apply(now);
        if (resignsUnlevelled(heard, now) || successor != null) {
            return;
        }
        if (leaving) {
            leave(heard, now);
        } else {
            resignsLevelled(heard, now);
        }
    }

    /** Whether nobody is to take over. */
    boolean isAtEase() {
        return successor == null && !leaving;
    }

    /** Log says something about a hand-over. */
    void step(HandOverStep step, long now) {
        if (step instanceof HandOverStep.Wanted wanted) {
            wanted(wanted.to(), now);
        } else if (step instanceof HandOverStep.Level level && level.to().equals(successor)) {
            campaign(level.to(), now);
        } else if (step instanceof HandOverStep.GivenUp && successor != null) {
            failed(now);
        }
    }

    /** This node is being stopped: whoever is best suited takes over, if there is anybody. */
    void retire(long now) {
        leaving = true;
        if (successor == null) {
            leave(voters.apply(now), now);
        }
    }

    private void wanted(@Nullable String to, long now) {
        if (successor != null) {
            answer(new HandOverStep.Nobody("One hand-over at a time: leadership is being handed to " + successor.node()
                    + "; order again when that is over."));
            return;
        }
        Collection<VoterStatus> heard = voters.apply(now);
        Optional<Peer> chosen = to == null
                ? SuccessorRule.furthest(heard)
                : SuccessorRule.furthest(heard.stream()
                        .filter(status -> status.peer().node().equals(to))
                        .toList());
        if (chosen.isPresent()) {
            choose(chosen.get(), now);
        } else {
            answer(new HandOverStep.Nobody(nobody(to, heard)));
        }
    }

    private static String nobody(@Nullable String to, Collection<VoterStatus> heard) {
        if (to == null) {
            return "No other voter answers heartbeats and is well, so none can lead. Start another, and order again.";
        }
        boolean ill = heard.stream().anyMatch(status -> status.peer().node().equals(to));
        return ill
                ? to + " says that it is being stopped, or that its own disk, Log or fold hangs, so it should not lead."
                        + " Look there, or name another."
                : to + " does not answer heartbeats, so it cannot lead. Look whether it runs, or name another.";
    }

    private void leave(Collection<VoterStatus> heard, long now) {
        SuccessorRule.furthest(heard)
                .ifPresentOrElse(best -> choose(best, now), () -> state.emit(new Effect.Relieved()));
    }

    /** Log, its disk, or the way to the others hangs: the successor campaigns as it is. */
    private boolean resignsUnlevelled(Collection<VoterStatus> heard, long now) {
        boolean log = state.stalls.logHangs(now);
        boolean disk = state.stalls.diskHangs(now);
        boolean grey = !greyReported && state.stalls.nothingCommits(now) && majorityAnswers(heard);
        if (!log && !disk && !grey) {
            return false;
        }
        if (state.cooldown.lasts(now)) {
            return false;
        }
        Peer winner = SuccessorRule.winner(state.members, heard).orElse(null);
        if (grey && !log && !disk) {
            greyReported = true;
            state.warn("Entries have waited for a majority for " + millis(StallDetector.GREY_TIMEOUTS)
                    + " ms although a majority answers heartbeats: look at the disks of the others, and at the"
                    + " connections that carry the log. " + whoTakesOver(winner));
        } else {
            reportStuck((log ? "This node's Log has not answered for " : "This node's disk has finished no write for ")
                    + millis(StallDetector.STALL_TIMEOUTS) + " ms: look at its disk. " + whoTakesOver(winner));
        }
        if (winner == null) {
            return false;
        }
        state.cooldown.begin(TransferCooldown.TIMEOUTS * state.timeout, now);
        campaign(winner, now);
        return true;
    }

    /** The fold hangs, or somebody else should rather lead. */
    private void resignsLevelled(Collection<VoterStatus> heard, long now) {
        boolean hangs = state.stalls.machineHangs(now);
        Peer rather = preference.now(heard, now).orElse(null);
        if (state.cooldown.lasts(now)) {
            return;
        }
        if (hangs) {
            Peer ahead =
                    SuccessorRule.appliedMore(state.stalls.applied(), heard).orElse(null);
            reportStuck("This node has applied no command for " + millis(StallDetector.STALL_TIMEOUTS)
                    + " ms: look whether its fold, or a query, hangs. " + whoTakesOver(ahead));
            if (ahead != null) {
                state.cooldown.begin(TransferCooldown.TIMEOUTS * state.timeout, now);
                choose(ahead, now);
            }
        } else if (rather != null) {
            state.cooldown.begin(TransferCooldown.TIMEOUTS * state.timeout, now);
            preferred = true;
            choose(rather, now);
        } else if (state.stalls.healthy(now)) {
            stuckReported = false;
        }
    }

    private boolean majorityAnswers(Collection<VoterStatus> heard) {
        return Quorum.reached(
                state.members,
                voter -> voter.equals(state.self)
                        || heard.stream().anyMatch(status -> status.peer().equals(voter)));
    }

    private static String whoTakesOver(@Nullable Peer successor) {
        return successor == null
                ? "Nobody who could take over is well, so this node leads on."
                : successor.node() + " is to lead.";
    }

    /** Once for each stall, whatever comes of it. */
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

    /** It may be lost, so it is said each T/10 until a higher term answers. */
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

    /** It did not take over: this node leads on. */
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
