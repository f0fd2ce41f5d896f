package io.murmuration.actor;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Members;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorRef;

/** The messages of a replica's Election. */
public sealed interface ElectionMessage
        permits ElectionMessage.Local, ReplicaRefs, ReplyPath, StoreMessage.Written, Wire {
    /** Messages that never leave the node. */
    sealed interface Local extends ElectionMessage {}

    /**
     * Log's reply to {@link LogMessage.Fence}: from now on it acknowledges nothing below this term (F3).
     *
     * @param last the last entry in Log's memory, durable or not
     * @param members the current configuration, against which a candidate counts its votes
     */
    record Fenced(long term, long attempt, EntryId last, Members members, boolean mayStand) implements Local {}

    /** Log has received a message of a higher term, and holds it until the fence has moved (F2). */
    record TermSeen(long term) implements Local {}

    /** Log has received entries from the leader of its fence's term. */
    record LeaderHeard(long term, String leader) implements Local {}

    /** Log's configuration has changed, through an append or a truncation. */
    record MembersChanged(Members members, long index, boolean mayStand) implements Local {}

    /** Log has stopped leading without being asked to, because this node's removal is committed. */
    record SteppedDown(long term) implements Local {}

    /**
     * Asks Election to confirm that this node still leads, and then to notify the Gateway whose reads are waiting. Only
     * a heartbeat round that starts after this message counts.
     *
     * @param index Log's commit index, which that node must apply before it reads
     * @param term the term that Log led when it recorded the index
     */
    record ConfirmRead(String gateway, UUID gatewayId, long id, long index, long term) implements Local {}

    /**
     * Log's reply to {@link LogMessage.HealthProbe}.
     *
     * @param durable the index up to which the log is on this node's disk
     * @param writing whether an entry or any other record is waiting for the disk
     * @param written the sequence number of the last write of any kind that the Store has acknowledged
     * @param pieces a count that rises while a large entry makes progress toward a follower
     * @param starting whether Log has yet to learn from a leader that it has all committed entries
     */
    record LogHealth(
            EntryId last, long commit, long durable, boolean writing, long written, long pieces, boolean starting)
            implements Local {}

    /** A step of a leadership transfer, from Log. */
    record TransferStep(long term, HandOverStep step) implements Local {}

    /** From a Machine whose hash differs from others. Answered with {@link MachineMessage.LastLeader}. */
    record AskLeader() implements Local {}

    /** The replica is shutting down: transfer leadership if it leads, and stop campaigning. */
    record Retire() implements Local {}

    /**
     * Machine's reply to {@link MachineMessage.HealthProbe}.
     *
     * @param applied the last applied index
     * @param hasState false while it waits for another member's state
     */
    record MachineHealth(long applied, boolean hasState) implements Local {
        /** The reply of a Machine that has a state. */
        public MachineHealth(long applied) {
            this(applied, true);
        }
    }

    /**
     * A heartbeat or heartbeat reply that arrived in a batch with those of other groups. A reply to it is batched too.
     */
    record BatchedHeartbeat(Wire wire) implements Local {}

    /**
     * A node that this quiescent group relies on has fallen silent.
     *
     * @param since the time of the last contact ({@link System#nanoTime})
     */
    record Silent(String node, long since) implements Local {}

    /**
     * A node's process has exited: its connection was closed and a reconnect is refused. Repeated for T while that
     * holds.
     */
    record Gone(String node) implements Local, GatewayMessage {}

    /** The core's timer has fired. */
    record Wake() implements Local {}

    /**
     * The messages that were waiting when the core asked for this one have been handled. The core asks once after a
     * late timer.
     */
    record Drained() implements Local {}

    /** Requests Election's part of the status. */
    record AskStatus(ActorRef<StatusPart> replyTo) implements Local {}

    /**
     * Suspends lease reads while the members' settings differ, or resumes them.
     *
     * @param suspended whether leases must not be used
     */
    record SuspendLease(long term, boolean suspended) implements Local {}
}
