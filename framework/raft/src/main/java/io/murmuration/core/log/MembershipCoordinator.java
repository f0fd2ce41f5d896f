package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.AdminResponse.Completed;
import io.murmuration.core.model.admin.AdminResponse.Declined;
import io.murmuration.core.model.admin.AdminResponse.InProgress;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives one leader's membership changes by joint consensus (§6, thesis 4.3). One change runs at a time, at most one
 * configuration entry is uncommitted, and none is appended before an entry of this term is committed (the Raft
 * membership bug of 2015). Progress is read from the log: a new leader completes a joint configuration, and a repeated
 * request resumes the other steps. Not thread-safe.
 *
 * <p>The leader asks the joining nodes for their incarnations, adds them as learners and waits until they catch up. It
 * then commits the joint configuration and the final one, and steps down if it is no longer a voter.
 *
 * <p>A request is settled by a committed entry that lists its id, even if it changes nothing. An isolated leader
 * therefore settles nothing, and later leaders know which requests are done.
 */
final class MembershipCoordinator {
    /** How long a joining node may be silent before the request is declined, in T. */
    static final long ANSWER_TIMEOUTS = 20;
    /** How long a removed leader tries to transfer leadership before it steps down, in T. */
    static final long LEAVE_TIMEOUTS = 2;

    private final LogState state;
    private final Replication replication;
    private final Appender appender;
    private final LongConsumer transfer;
    private final Function<Peer, OptionalInt> versionOf;
    private final LearnerReleaseCheck promotion;
    private final long term;
    private final long noOp;
    private final AdminRequestDeduplicator deduplicator;
    private final LostDiskDetector lost;
    private final LearnerInvitations invitations;
    /** The requests that wait for the current change. */
    private final AdminWaiters waiters;
    /** The requests to make this node the leader, which wait for a commit that proves it. */
    private final AdminWaiters here;

    /** Appends and replicates a configuration entry. */
    interface Appender {
        void append(Members members, long now);
    }

    private @Nullable PendingMembershipChange run;
    private List<Peer> replaying = List.of();
    private boolean unfinished;
    private boolean left;
    private long leaveAt = Deadline.NEVER;
    private long tickAt;

    /**
     * Creates the coordinator for one leadership.
     *
     * @param deduplicator admits every request before it is passed here
     * @param transfer starts a leadership transfer without an admin request
     * @param versionOf the machine version that a member has announced
     * @param noOp the first entry of the term
     */
    MembershipCoordinator(
            LogState state,
            Replication replication,
            AdminRequestDeduplicator deduplicator,
            Appender appender,
            LongConsumer transfer,
            Function<Peer, OptionalInt> versionOf,
            LearnerReleaseCheck promotion,
            EntryId noOp,
            long now) {
        this.state = state;
        this.replication = replication;
        this.appender = appender;
        this.transfer = transfer;
        this.versionOf = versionOf;
        this.promotion = promotion;
        this.term = noOp.term();
        this.noOp = noOp.index();
        this.deduplicator = deduplicator;
        this.lost = new LostDiskDetector(state, replication, now);
        this.invitations = new LearnerInvitations(state, replication);
        this.waiters = new AdminWaiters(deduplicator);
        this.here = new AdminWaiters(deduplicator);
        this.tickAt = now;
        this.unfinished = isUnfinished();
    }

    // ---- admin requests

    /** Handles a membership request. */
    void order(String node, Control message, long now) {
        AdminResponse response = rule(node, message, now);
        if (response != null) {
            deduplicator.rule(node, message.which(), response);
        }
    }

    /**
     * Handles a request to make this node the leader. It succeeds when an entry that lists it is committed. It also
     * waits here for the term's first commit, because the leadership may have moved on when its client repeats it.
     */
    void stay(String node, Control message, long now) {
        AdminResponse early = unready(message);
        here.add(node, message);
        step(now);
        if (here.waits(message.which())) {
            deduplicator.rule(node, message.which(), early == null ? new InProgress(how()) : early);
        }
    }

    /** The reply to a request that the configuration already lists as settled; otherwise null. */
    @Nullable
    AdminResponse settled(Control message) {
        return state.members().orders().contains(message.which()) ? unready(message) : null;
    }

    /** The reply if the leader has not committed in this term, or the request is already listed; otherwise null. */
    private @Nullable AdminResponse unready(Control message) {
        if (state.commit() < noOp) {
            return new InProgress("The leader is waiting for the first commit of this term.");
        }
        Members members = state.members();
        if (!members.orders().contains(message.which())) {
            return null;
        }
        // The request is done. A later change must not make it look undone.
        return members.joint() || pending() ? new InProgress(how()) : new Completed(members.bare());
    }

    /** Starts or joins a change. Returns the reply, or null if the change has already sent one. */
    private @Nullable AdminResponse rule(String node, Control message, long now) {
        AdminResponse unready = unready(message);
        if (unready != null) {
            return unready;
        }
        PendingMembershipChange current = run;
        if (current == null && (pending() || unfinished)) {
            return new InProgress(
                    left
                            ? "The leader was removed and is transferring leadership."
                            : "Another change must finish first. " + how());
        }
        TargetConfiguration goal =
                TargetConfiguration.of(message.adminRequest(), current == null ? state.members() : current.origin);
        if (goal == null) {
            return new Declined(message.adminRequest() + " is not known to this version.");
        }
        if (current != null && !current.goal.same(goal)) {
            return another(current, message.adminRequest(), goal, now);
        }
        String wrong = current == null ? goal.wrong(message.adminRequest()) : null;
        if (wrong != null) {
            return new Declined(wrong);
        }
        waiters.add(node, message);
        if (current == null) {
            begin(goal, now);
        }
        return run == null ? null : new InProgress(how());
    }

    /** Declines a second change, unless it removes a joining node that does not vote yet and so cancels the first. */
    private AdminResponse another(
            PendingMembershipChange current, AdminRequest adminRequest, TargetConfiguration goal, long now) {
        boolean decided = current.isDecided(state.members());
        if (decided || !current.goal.isUndoneBy(adminRequest)) {
            return new Declined(current.goal.busy(decided));
        }
        if (!pending()) {
            current.withdraw(goal);
            step(now);
        }
        return new InProgress("The request to " + current.goal.what() + " is being canceled first.");
    }

    private void begin(TargetConfiguration goal, long now) {
        run = new PendingMembershipChange(goal, state.members(), timeout(), now);
        tick(now);
    }

    /** Handles a node's report of its incarnation. */
    void met(Peer peer, long now) {
        PendingMembershipChange current = run;
        if (current != null && current.goal.joining().contains(peer.node())) {
            // Keep the first incarnation that answered until the change ends: it may already be a learner.
            current.met.putIfAbsent(peer.node(), peer);
            step(now);
        } else if (current == null && free() && lost.succeeds(peer, now)) {
            replace(peer, now);
            state.emit(new Effect.Warn("The disk of " + peer.node() + " was lost, and the node is being replaced"
                    + " by " + peer
                    + " (murmuration.replace-lost = automatic)."));
            tick(now);
        }
    }

    /** Records that a node belongs to another group of this name. */
    void foreignNode(String node, UUID group) {
        if (run != null) {
            run.foreignNodes.put(node, group);
        }
    }

    private void replace(Peer successor, long now) {
        lost.begin(now);
        run = PendingMembershipChange.replacing(successor, state.members(), timeout(), now);
    }

    // ---- steps of a change

    /** Advances the change after a commit or a learner's progress. */
    void step(long now) {
        boolean idle = run == null && !unfinished && here.orders().isEmpty();
        if (idle || state.commit() < noOp || pending()) {
            return;
        }
        Members members = state.members();
        PendingMembershipChange current = run;
        here.settle(members);
        if (members.joint()) {
            set(members.then(members.voters(), List.of(), members.learners()), now);
        } else if (current != null) {
            advance(current, members, now);
        }
        if (!here.allIn(state.members()) && !pending()) {
            set(state.members(), now);
        }
        if (run == null && !pending()) {
            unfinished = isUnfinished();
            leaveIfRemoved(now);
        }
    }

    private void advance(PendingMembershipChange current, Members members, long now) {
        String failure = current.failure;
        if (failure != null) {
            giveUp(current, members, failure, now);
            return;
        }
        if (!current.missing().isEmpty()) {
            return;
        }
        Members target = current.target(members);
        List<Peer> newcomers = PendingMembershipChange.newcomers(members, target);
        if (members.bare().equals(target.bare())) {
            settle(members, now);
        } else if (!members.learners().containsAll(newcomers)) {
            set(PendingMembershipChange.withLearners(members, newcomers), now);
        } else if (promotion.admits(current, newcomers, mayDecide(current, target, newcomers, now), now)) {
            boolean sameVoters = members.voters().equals(target.voters());
            List<Peer> outgoing = sameVoters ? List.of() : members.voters();
            set(target.then(target.voters(), outgoing, target.learners()).noting(waiters.orders()), now);
        } else if (current.failure != null) {
            giveUp(current, members, current.failure, now);
        }
    }

    /** Whether the new nodes can apply the log and have caught up, and a majority of the new voters is responsive. */
    private boolean mayDecide(PendingMembershipChange current, Members target, List<Peer> newcomers, long now) {
        boolean implemented = current.implement(state.members().machineVersion(), newcomers, versionOf);
        long end = state.tail().lastIndex();
        return current.caughtUp(newcomers, replication, state.commit(), end, now)
                && implemented
                && !replaying.containsAll(target.voters())
                && current.canDecide(target, state.self(), replication, now);
    }

    /** A change waits while all its voters are among these learners, because their leader could answer no caller. */
    void replaying(List<Peer> learners, long now) {
        replaying = learners;
        step(now);
    }

    /** Finishes a change that has reached its target. Requests that joined late need one more entry to list them. */
    private void settle(Members members, long now) {
        if (waiters.allIn(members)) {
            end(new Completed(members.bare()));
        } else {
            set(members.noting(waiters.orders()), now);
        }
    }

    /** Removes the learners of a failed change before it reports the failure. */
    private void giveUp(PendingMembershipChange current, Members members, String why, long now) {
        List<Peer> others = members.learners().stream()
                .filter(peer -> !current.goal.joining().contains(peer.node()))
                .toList();
        if (others.size() == members.learners().size()) {
            end(new Declined(why));
        } else {
            set(members.then(members.voters(), List.of(), others), now);
        }
    }

    private void end(AdminResponse response) {
        run = null;
        waiters.answerAll(response);
    }

    /** Appends a configuration. It takes effect immediately (§6), so its own quorum commits it. */
    private void set(Members members, long now) {
        if (pending()) {
            throw new InvariantViolation("Only one configuration may be uncommitted, but the one at index "
                    + state.membersIndex() + " is not committed yet.");
        }
        unfinished = true;
        appender.append(members.noting(here.orders()), now);
    }

    /**
     * "The cluster leader is not part of the new configuration ... the leader steps down (returns to follower state)
     * once it has committed the C-new log entry" (§6).
     */
    private void leaveIfRemoved(long now) {
        if (!left && unfinished && !state.members().joint()) {
            left = true;
            leaveAt = now + LEAVE_TIMEOUTS * timeout();
            replication.tellAll(now);
            transfer.accept(now);
        }
    }

    private boolean isUnfinished() {
        Members members = state.members();
        return members.joint() || !members.votes(state.self());
    }

    /** Whether a configuration entry may be appended without disturbing a change. */
    boolean isIdle() {
        return run == null && free();
    }

    /** Whether a change without an admin request may begin. */
    private boolean free() {
        return state.commit() >= noOp
                && !pending()
                && !unfinished
                && !state.members().deleted();
    }

    /** Whether the current configuration is uncommitted. */
    private boolean pending() {
        return state.membersIndex() > state.commit();
    }

    // ---- timers

    void wake(long now) {
        if (Deadline.due(leaveAt, now)) {
            leaveAt = Deadline.NEVER;
            state.emit(new Effect.SteppedDown(term));
        }
        if (Deadline.due(tickAt(), now)) {
            tick(now);
        }
    }

    long wakeAt() {
        return Deadline.earlier(tickAt(), leaveAt);
    }

    private long tickAt() {
        return run != null || invitations.open() || lost.replaced() ? tickAt : Deadline.NEVER;
    }

    private void tick(long now) {
        PendingMembershipChange current = run;
        tickAt = now
                + (current != null || invitations.open() ? timeout() / 2 : LostDiskDetector.LOOK_TIMEOUTS * timeout());
        if (current != null) {
            identify(current, now);
            askForVersions();
        } else {
            if (free()) {
                lost.begun(now).ifPresent(learner -> replace(learner, now));
            }
            lost.look(now);
        }
        step(now);
        invitations.send();
    }

    private void identify(PendingMembershipChange current, long now) {
        if (current.goal.joining().contains(state.self().node())) {
            current.met.put(state.self().node(), state.self());
        }
        List<String> missing = current.missing();
        if (current.failure == null && !missing.isEmpty()) {
            missing.forEach(name -> state.emit(new Effect.Identify(name)));
            current.checkTimeout(ANSWER_TIMEOUTS * timeout(), now);
        }
    }

    /** A learner's announcement may be lost. One that has stored entries of this group can read the question. */
    private void askForVersions() {
        if (state.members().machineVersion() == 0) {
            return;
        }
        for (Peer learner : state.members().learners()) {
            if (versionOf.apply(learner).isEmpty() && replication.counted(learner) >= state.membersIndex()) {
                state.emit(new Effect.Send(
                        learner.node(), new LogRpc.ConfirmLevel(term, FeatureActivation.NO_ROUND, true)));
            }
        }
    }

    private long timeout() {
        return state.settings().timeoutNanos();
    }

    // ---- status messages

    /** Describes the change in progress and what it waits for; null if there is none. */
    @Nullable
    String status() {
        PendingMembershipChange current = run;
        return current == null && !unfinished
                ? null
                : current == null ? how() : "To " + current.goal.what() + ": " + how();
    }

    private String how() {
        PendingMembershipChange current = run;
        if (pending() || state.members().joint()) {
            return PendingMembershipChange.waits(state.members(), state.membersIndex());
        }
        if (current == null) {
            return "The leader is no longer a voter and is transferring leadership.";
        }
        return current.how(replication, state.tail().lastIndex());
    }
}
