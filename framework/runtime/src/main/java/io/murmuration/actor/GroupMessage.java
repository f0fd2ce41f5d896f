package io.murmuration.actor;

import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The messages of a group actor, from the replica's actors, other nodes ({@link Wire}), the node actor and itself. */
public interface GroupMessage {
    /** Shut down gracefully: answer the pending requests, complete the writes in flight, then stop. */
    record Stop() implements GroupMessage {}

    /** Discard this replica's state and fetch another member's. */
    record Reseed() implements GroupMessage {}

    /** Half an election timeout has passed: repeat the requests that other nodes have not answered. */
    record Tick() implements GroupMessage {}

    /** The leader's Log needs a node's incarnation. Answered with {@link LogMessage.Met}. */
    record Identify(String node) implements GroupMessage {}

    /** The leader's Log has added a learner, which must be notified. */
    record Invite(Peer peer) implements GroupMessage {}

    /** Log's configuration has changed. */
    record MembersAre(Members members) implements GroupMessage {}

    /** Log has learned which groups this one continues. */
    record Continues(Predecessors predecessors) implements GroupMessage {}

    /**
     * The application that places the group knows that another one has replaced it.
     *
     * @param group the id of the group that must halt
     */
    record Supersede(UUID group, UUID successor, List<String> nodes) implements GroupMessage {}

    /** The replica must stop and read its journal again. */
    record Restart(String why) implements GroupMessage {}

    /**
     * The Gateway of a client has requests.
     *
     * @param until when the last of them will have ended ({@code System.nanoTime})
     * @param misrouted whether one had to be sent to another node, so that the known members may be stale
     */
    record InUse(long until, boolean misrouted) implements GroupMessage {}

    /** The backoff after a failure has elapsed. */
    record BackoffEnded() implements GroupMessage {}

    /** The leadership transfer is complete, unnecessary or impossible, so the shutdown can continue. */
    record Relieved() implements GroupMessage {}

    /** The replica's actors have not stopped in time. */
    record StillStopping() implements GroupMessage {}

    /** Log has passed its commit index to the Store. */
    record CommitNoted() implements GroupMessage {}

    /** A graceful shutdown has timed out waiting for Election and Log. */
    record ShutdownTimeout() implements GroupMessage {}

    /** Election has found or lost a leader. */
    record LeaderKnown(boolean known) implements GroupMessage {}

    /** A node has sent a message with a group id that this replica does not have. */
    record OtherGroup(String node) implements GroupMessage {}

    /** An operator no longer wants to be told that a node belongs to another group. */
    record Dismiss(String node) implements GroupMessage {}

    /** This release cannot decode a stored or downloaded snapshot, although it is intact. */
    record Undecodable(long index, String why) implements GroupMessage {}

    /** Another replica's replay mismatch may have begun or ceased to suspend this one. */
    record MismatchesChanged() implements GroupMessage {}

    /**
     * Another member's snapshot is durable in place of a corrupt table.
     *
     * @param installed whether the state machine has it; otherwise the replica must restart
     */
    record TableReplaced(boolean installed) implements GroupMessage {}

    /** No member has supplied a replacement for a corrupt table in time. */
    record NoOtherTable() implements GroupMessage {}

    /** The replica must halt. */
    record MustHalt(Halt halt) implements GroupMessage {}

    /** The deletion of the group is committed. */
    record Deleted(long index) implements GroupMessage {}

    /**
     * The {@code ReplicaEraser} has ended.
     *
     * @param failure why data may remain, or null
     */
    record Erased(@Nullable Throwable failure) implements GroupMessage {}
}
