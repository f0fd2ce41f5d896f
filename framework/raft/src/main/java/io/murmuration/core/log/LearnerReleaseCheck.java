package io.murmuration.core.log;

import io.murmuration.core.model.LogRpc.ReleaseChecked;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps a learner with another release than the leader's from voting, until it has shown that it reads the group's
 * data. Names cannot decide that, because a newer release may also lack the leader's types. It lasts for one term. Not
 * thread-safe.
 *
 * <p>The {@link Rollout} protects only voters, so the learner must have checked the log's last entry. Once it has
 * checked an earlier one, the queue is briefly held for that.
 */
final class LearnerReleaseCheck {
    /** After a hold of T that has not sufficed, commands pass for this many T. */
    private static final long PAUSE_TIMEOUTS = 10;

    private final LogState state;
    private final Replication replication;
    private final Rollout rollout;
    private final long term;
    private final long timeout;
    private final String own;

    /** Both describe only learners. */
    private final Map<Peer, String> releases = new HashMap<>();

    private final Map<Peer, ReleaseChecked> answers = new HashMap<>();

    private List<Peer> awaited = List.of();
    private long askAt = Deadline.NEVER;
    private long heldUntil = Deadline.NEVER;
    private long mayHoldAt;

    LearnerReleaseCheck(LogState state, Replication replication, Rollout rollout, long term, long now) {
        this.state = state;
        this.replication = replication;
        this.rollout = rollout;
        this.term = term;
        this.timeout = state.settings().timeoutNanos();
        this.own = CapabilityAnnouncement.of(state.settings()).release();
        this.mayHoldAt = Deadline.after(now, 0);
    }

    void announced(Peer from, CapabilityAnnouncement announcement) {
        if (state.members().learners().contains(from)) {
            String release = announcement.release();
            if (!release.equals(releases.put(from, release))) {
                answers.remove(from);
            }
        }
    }

    void checked(Peer from, ReleaseChecked answer) {
        if (awaited.contains(from)) {
            answers.put(from, answer);
        }
    }

    /**
     * Whether the learners may vote from the next entry on. Fails the change if one never may.
     *
     * @param ready whether nothing else holds the change back. One that cannot decode the snapshot never catches up
     */
    boolean admits(PendingMembershipChange change, List<Peer> newcomers, boolean ready, long now) {
        if (!state.folded().logsResults() || state.settings().types().isEmpty()) {
            return ready;
        }
        awaited = newcomers.stream().filter(peer -> !readsAll(peer)).toList();
        change.checking = ready ? awaited : List.of();
        for (Peer learner : awaited) {
            ReleaseChecked answer = answers.get(learner);
            if (answer != null && !answer.problem().isEmpty()) {
                change.failure = "The release on " + learner.node() + " " + answer.problem()
                        + ", so it cannot become a voter. Deploy the release of "
                        + state.self().node() + " there first.";
                return false;
            }
        }
        if (awaited.isEmpty()) {
            return ready;
        }
        if (ready && answers.keySet().containsAll(awaited) && Deadline.due(mayHoldAt, now)) {
            hold(now);
        }
        if (askAt == Deadline.NEVER) {
            askAt = Deadline.after(now, ready ? timeout / 10 : timeout / 2);
            awaited.forEach(learner -> ask(learner, now));
        }
        return false;
    }

    private boolean readsAll(Peer learner) {
        ReleaseChecked answer = answers.get(learner);
        return learner.equals(state.self())
                || own.equals(releases.get(learner))
                || (answer != null
                        && answer.problem().isEmpty()
                        && answer.sequence() >= state.tail().lastIndex());
    }

    private void hold(long now) {
        heldUntil = Deadline.after(now, timeout);
        mayHoldAt = Deadline.after(heldUntil, PAUSE_TIMEOUTS * timeout);
    }

    private void ask(Peer learner, long now) {
        if (releases.containsKey(learner)) {
            replication.expediteCommitNotifications(learner.node(), now);
            state.emit(new Effect.AskLearner(learner.node(), new MachineRpc.CheckRelease(term, state.membersIndex())));
        } else if (replication.counted(learner) >= state.membersIndex()) {
            // It has stored entries of this level, so it can read the question.
            rollout.askForTypes(learner);
        }
    }

    /** A node that is added again may have another release or other settings. */
    void configurationChanged() {
        releases.keySet().retainAll(state.members().learners());
        answers.clear();
        awaited = List.of();
        heldUntil = Deadline.NEVER;
    }

    boolean holdsBack() {
        return heldUntil != Deadline.NEVER;
    }

    long wakeAt() {
        return Deadline.earlier(askAt, heldUntil);
    }

    /** Returns whether the change and the queue should be tried again. */
    boolean wake(long now) {
        if (!Deadline.due(wakeAt(), now)) {
            return false;
        }
        askAt = Deadline.NEVER;
        if (holdsBack() && state.commit() < state.tail().lastIndex()) {
            hold(now); // The learner's time begins at the commit, however slow the disks are.
        } else if (Deadline.due(heldUntil, now)) {
            heldUntil = Deadline.NEVER;
            answers.clear();
        }
        return true;
    }
}
