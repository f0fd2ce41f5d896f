package io.murmuration.actor;

import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import org.jspecify.annotations.Nullable;

/** What is said to a GroupActor: by its Store, by other nodes ({@link Wire}), by its NodeActor and by itself. */
public interface GroupMessage {
    /** Stop in order: answer what is open, settle the writes in flight, then end. */
    record Stop() implements GroupMessage {}

    /** Throw the state of this replica away and take another member's. */
    record Reseed() implements GroupMessage {}

    /** Half an election timeout has passed: repeat the questions that other nodes have not answered. */
    record Tick() implements GroupMessage {}

    /**
     * The Log, which leads, wants to know the incarnation of a node: answered with {@link LogMessage.Met}.
     *
     * @param node the node's name
     */
    record Identify(String node) implements GroupMessage {}

    /**
     * The Log, which leads, has made a node a learner: it is to know.
     *
     * @param peer the node in this life of its disk
     */
    record Invite(Peer peer) implements GroupMessage {}

    /**
     * Other members are in force in the Log.
     *
     * @param members the members
     */
    record MembersAre(Members members) implements GroupMessage {}

    /**
     * The feature level in the Log has changed.
     *
     * @param level the level
     */
    record LevelIs(int level) implements GroupMessage {}

    /** The replica must stop and read its journal again. */
    record Restart(String why) implements GroupMessage {}

    /** The pause after a failure is over. */
    record BackoffEnded() implements GroupMessage {}

    /** Leadership was handed over, or need not or cannot be: go on with the stop. */
    record Relieved() implements GroupMessage {}

    /** The stop of the old replica takes too long. */
    record StillStopping() implements GroupMessage {}

    /** The Log has handed its commit index to the Store. */
    record CommitNoted() implements GroupMessage {}

    /** A graceful stop has waited long enough for Election and Log. */
    record ShutdownTimeout() implements GroupMessage {}

    /**
     * Election has found or lost a leader.
     *
     * @param known whether there is one
     */
    record LeaderKnown(boolean known) implements GroupMessage {}

    /**
     * A replica has sent a message with another group id.
     *
     * @param node the sender
     */
    record OtherGroup(String node) implements GroupMessage {}

    /**
     * The replica must halt.
     *
     * @param halt the reason
     */
    record MustHalt(Halt halt) implements GroupMessage {}

    /**
     * The deletion of the group is committed.
     *
     * @param index the index of its entry
     */
    record Deleted(long index) implements GroupMessage {}

    /**
     * The {@code ReplicaEraser} has ended.
     *
     * @param failure why data may remain, or null
     */
    record Erased(@Nullable Throwable failure) implements GroupMessage {}
}
