package io.murmuration.core.election;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.CatchUps;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.Fitness;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs leader election for one replica: owns the term and vote, and tracks the leader (§5.2, §5.4.1, thesis 6.2, 6.4
 * and 9.6). Not thread-safe.
 *
 * <p>Each method handles one message and returns the effects to perform, in order. A higher term is adopted before the
 * role is considered: "If RPC request or response contains term T &gt; currentTerm: set currentTerm = T, convert to
 * follower" (figure 2). The exceptions are a {@code PreVote}, and a {@code RequestVote} that is refused because of
 * leader stickiness or the grace period after a restart.
 *
 * <p>The term and vote change in memory as soon as they are decided. A message that arrives while they are being
 * persisted, or before Log has answered the fence, is evaluated against the new values, never against older ones:
 *
 * <ul>
 *   <li>A vote or pre-vote request waits for its own fence, which follows the write. A newer request replaces older
 *       ones from the same sender, unless it only repeats a vote request. If a higher term is adopted meanwhile, the
 *       request is evaluated again as if it had just arrived.
 *   <li>A reply that carries a term waits until that term is durable, and a granted vote until the vote is.
 *   <li>A heartbeat of the new term counts immediately: its sender is the leader, and the timer restarts. Log and
 *       Gateway learn of the leader, and the newest heartbeat is answered, once the fence has reached that term.
 *   <li>The election timer may fire. Its campaign waits like a request, and no second one starts while it waits.
 * </ul>
 */
public final class Election {
    private final ElectionState state;
    private final RoleTransitions roles;
    private boolean draining;

    /**
     * Creates an Election from the term and vote in the journal.
     *
     * @param self this node and its incarnation
     * @param settings timeout, priority and leases
     * @param recovered the durable term and vote
     * @param random randomizes the election timeouts
     */
    public Election(Peer self, ElectionSettings settings, Ballot recovered, RandomGenerator random) {
        this.state = new ElectionState(self, settings, recovered, random);
        this.roles = new RoleTransitions(state);
    }

    /** Takes the group's name, which orders equal successors. Called before the first message. */
    public void orderSuccessorsBy(String group) {
        state.rotation = group.hashCode();
    }

    /** Shares with the node's other groups which nodes are catching up. Called before the first message. */
    public void shareCatchUps(CatchUps shared) {
        state.catchUps = shared;
    }

    /** Shares with the node's other groups whether it is fit to lead. Called before the first message. */
    public void shareFitness(Fitness shared) {
        state.fitness = shared;
    }

    /** {@return whether a fit voter could do better in a long fold, or one has taken over during the current stall} */
    public boolean isReplaceable(long now) {
        return roles.isReplaceable(now);
    }

    /**
     * Requests the fence that opens Log (F4). Must be the first call.
     *
     * @param now nanoseconds on a monotonic clock
     * @return the effects
     */
    public List<Effect> start(long now) {
        roles.start(now);
        return state.take();
    }

    /**
     * Handles a message from another node's Election.
     *
     * @param from the sender
     * @param message the message
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> received(Peer from, ElectionRpc message, long now) {
        roles.received(from, message, now);
        return state.take();
    }

    /**
     * The Store has made a term and vote durable.
     *
     * @param sequence the sequence number from {@link Effect.Persist}; all earlier writes are durable too
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> written(long sequence, long now) {
        if (state.written(sequence, now)) {
            roles.voteWritten(now);
        }
        if (state.ballots.termIsDurable()) {
            state.emitAll(state.fences.ask(state.term(), now));
        }
        roles.leaveIfVoted();
        return state.take();
    }

    /**
     * Log has answered a fence.
     *
     * @param term Log's fence
     * @param attempt the sequence number from {@link Effect.Fence}
     * @param last the last entry of the log in memory
     * @param members the current configuration
     * @param mayStand whether this node may campaign
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> fenced(long term, long attempt, EntryId last, Members members, boolean mayStand, long now) {
        roles.fenced(term, attempt, last, members, mayStand, now);
        return state.take();
    }

    /**
     * Log has received a message with a higher term.
     *
     * @param term that term
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> termSeen(long term, long now) {
        roles.adoptIfHigher(term, now, "this node's Log");
        return state.take();
    }

    /**
     * Log has received entries from a leader, which counts as a heartbeat.
     *
     * @param term the leader's term
     * @param leader the node that leads
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> leaderHeard(long term, String leader, long now) {
        roles.leaderHeard(term, leader, now);
        return state.take();
    }

    /**
     * The configuration in Log has changed, or this node's removal is committed.
     *
     * @param members the members
     * @param mayStand whether this node may campaign: it is a voter in the current or the committed configuration
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> membersChanged(Members members, boolean mayStand, long now) {
        roles.changeMembers(members, mayStand, now);
        return state.take();
    }

    /**
     * Log has stepped down on its own.
     *
     * @param term the term that it led
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> steppedDown(long term, long now) {
        roles.steppedDown(term, now);
        return state.take();
    }

    /**
     * Confirms for a read that this node still leads (thesis 6.4). The read is refused unless this node leads exactly
     * this term.
     *
     * @param gateway the node of the requesting Gateway
     * @param gatewayId that Gateway's instance id
     * @param id that Gateway's id for the batch of reads
     * @param index Log's commit index when the read arrived
     * @param term the term that Log led then
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> confirmRead(String gateway, UUID gatewayId, long id, long index, long term, long now) {
        roles.confirmRead(gateway, gatewayId, id, index, term, now);
        return state.take();
    }

    /**
     * Log answers a health probe, or reports unprompted that a quiescent group has received a request.
     *
     * @param last the end of the log
     * @param commit the commit index
     * @param writing whether an entry or any other record is waiting for the disk
     * @param written the sequence number of the last write of any kind that the Store has acknowledged
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> logPulse(EntryId last, long commit, boolean writing, long written, long now) {
        state.stalls.logAnswered(last, commit, writing, written, now);
        roles.healthReported(now);
        return state.take();
    }

    /** Log has handled messages since the last call. */
    public void logWorked(long now) {
        state.stalls.logWorked(now);
    }

    /** Takes whether the Machine has made a step since the last call, and whether its current fold may be slow. */
    public void machineWorked(boolean stepped, BooleanSupplier toleratesFold, long now) {
        state.stalls.machineWorked(stepped, toleratesFold, now);
    }

    /** The Machine is not in a fold, so the time up to now does not count as a slow one. */
    public void machineIsNotFolding(long now) {
        state.stalls.machineIsNotFolding(now);
    }

    /** Takes whether the Machine has a state, or waits for another member's. Called before {@code machinePulse}. */
    public void machineHasState(boolean hasState) {
        state.machineHasState = hasState;
    }

    /** Takes the index up to which the log is on this node's disk. Called before {@code logPulse}. */
    public void logIsDurable(long index) {
        state.stalls.durableIs(index);
    }

    /** Sets the source of a sentence that names the Machine's current fold, or is empty. */
    public void nameFoldsBy(Supplier<String> sentence) {
        state.stalls.nameFoldsBy(sentence);
    }

    /** Takes the count that rises while Log sends a large entry. Called before {@code logPulse}. */
    public void pieceProgress(long count) {
        state.stalls.pieceProgress(count);
    }

    /** Takes whether Log has yet to learn that it has caught up since its start. Called before {@code logPulse}. */
    public void logIsStarting(boolean starting) {
        state.logIsStarting = starting;
    }

    /**
     * Machine answers a health probe.
     *
     * @param applied the last applied index
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> machinePulse(long applied, long now) {
        state.stalls.machineAnswered(applied, now);
        roles.healthReported(now);
        return state.take();
    }

    /**
     * Handles Log's step in a leadership transfer (thesis 3.10).
     *
     * @param term the term that it leads
     * @param step the step
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> handOver(long term, HandOverStep step, long now) {
        roles.transferStep(term, step, now);
        return state.take();
    }

    /**
     * Log has found that the members' settings differ, or no longer do.
     *
     * @param term the term that it leads
     * @param suspended whether reads must be confirmed by a quorum although leases are on
     */
    public void suspendLease(long term, boolean suspended) {
        roles.suspendLease(term, suspended);
    }

    /**
     * Makes this node unfit to lead and its priority count as 0 from the next heartbeat on, or restores both.
     *
     * @param suspended whether the node is drained
     */
    public void suspendPriority(boolean suspended) {
        state.prioritySuspended = suspended;
    }

    /**
     * Extends the timeouts that detect failures, because this node has recently been late itself. Votes, leader
     * stickiness and leases do not depend on it.
     *
     * @param nanos what to add to T from now on; 0 on a healthy node
     */
    public void extendTimeouts(long nanos) {
        state.allowance = nanos;
        state.stalls.extendTimeouts(nanos);
    }

    /**
     * Begins a graceful shutdown. A leader transfers leadership. This node still votes, but no longer campaigns.
     *
     * @param now the monotonic clock in nanoseconds
     * @return the effects; {@link Effect.Relieved} follows, now or later, once this node does not lead or finds no
     *     successor
     */
    public List<Effect> retire(long now) {
        roles.retire(now);
        return state.take();
    }

    /**
     * A node that this quiescent group relies on has fallen silent, or no longer hosts the group.
     *
     * @param node its name
     * @param since when it was last heard, in nanoseconds
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> silent(String node, long since, long now) {
        roles.silent(node, since, now);
        return state.take();
    }

    /**
     * Hints that another node's process is down: its connection was closed, and new ones are refused. The hint is
     * repeated, because a late heartbeat from that process makes a follower forget it. It has no effect on a leader, on
     * a follower of a different leader, or with leases. A false hint is safe: it affects only timing.
     *
     * @param node its name
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> gone(String node, long now) {
        roles.gone(node, now);
        return state.take();
    }

    /**
     * Handles the timers that are due. The time of {@link #wakeAt} may have passed long ago.
     *
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     * @throws IllegalStateException if Store or Log has not answered for 60 s
     */
    public List<Effect> wake(long now) {
        tick(false, now);
        return state.take();
    }

    /**
     * All messages that were in the mailbox at {@link Effect.Drain} have been handled.
     *
     * @param now the monotonic clock in nanoseconds
     * @return the effects
     */
    public List<Effect> drained(long now) {
        draining = false;
        tick(true, now);
        return state.take();
    }

    /**
     * When to call {@link #wake}.
     *
     * @return nanoseconds on the clock that {@code now} is read from; Long.MAX_VALUE for never
     */
    public long wakeAt() {
        long deadline = draining ? Deadline.NEVER : roles.deadline();
        return Deadline.earlier(Deadline.earlier(roles.beatAt(), deadline), timeoutAt());
    }

    /**
     * The other nodes for which {@link #gone} should be called. They change only with the configuration.
     *
     * @return their names; empty with leases
     */
    public List<String> near() {
        return roles.near();
    }

    /** {@return the current configuration} */
    public Members members() {
        return state.members;
    }

    /**
     * Returns this node's view of the election.
     *
     * @param now the monotonic clock in nanoseconds
     * @return role, term, leader, and why there is none
     */
    public View view(long now) {
        return roles.view(now);
    }

    /** {@return whether the group is quiescent on this node} */
    public boolean isQuiescent() {
        return roles.isQuiescent();
    }

    private void tick(boolean drained, long now) {
        long slack = state.timeout / 4;
        if (Deadline.due(timeoutAt(), now)) {
            state.ballots.checkTimeout(slack, now);
            state.fences.checkTimeout(slack, now);
        }
        if (Deadline.due(roles.beatAt(), now)) {
            roles.beat(now);
        }
        if (draining || !Deadline.due(roles.deadline(), now)) {
            return;
        }
        // After a pause, the proof that the leader or a majority is alive may still be in the mailbox.
        if (!drained && Deadline.missed(roles.deadline(), now, slack)) {
            draining = true;
            state.emit(new Effect.Drain());
        } else {
            roles.deadlineReached(now);
        }
    }

    private long timeoutAt() {
        return Deadline.earlier(state.ballots.timeoutAt(), state.fences.timeoutAt());
    }
}
