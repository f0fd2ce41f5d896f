package io.murmuration.core.log;

import io.murmuration.core.model.Peer;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of what the leader's Log knows about another member. Times are in nanoseconds.
 *
 * @param match its durable match index
 * @param silence the time since its Log last replied; an idle follower is contacted only every 2 T; 0 while the group
 *     is quiescent
 * @param stillness how long it has made no progress since it fell behind
 * @param lag its speed against the growth of the log, or null unless it is steadily behind
 */
public record FollowerView(
        Peer peer,
        ReplicationState replicationState,
        long match,
        boolean answered,
        long silence,
        long stillness,
        @Nullable Lag lag) {
    /** A member's replication state. */
    public enum ReplicationState {
        /** The leader is probing where the logs diverge. */
        PROBED,
        /** It is receiving entries. */
        FED,
        /** It needs compacted entries, and has not begun to pull the snapshot that it was offered. */
        OFFERED,
        /** It is pulling or installing a snapshot. */
        PULLS,
        /** It needs compacted entries, and the leader has no snapshot to offer. */
        LACKS,
        /** It has lost acknowledged entries, and is excluded from replication and the quorum in this term. */
        DAMAGED
    }

    /** {@return the index up to which it counts toward the quorum} */
    public long counted() {
        return replicationState == ReplicationState.DAMAGED ? 0 : match;
    }

    static FollowerView of(Progress progress, long silence, long now) {
        return new FollowerView(
                progress.peer(),
                replicationState(progress),
                progress.match(),
                progress.answered(),
                silence,
                progress.stalledNanos(now),
                progress.meter().lag());
    }

    private static ReplicationState replicationState(Progress progress) {
        return switch (progress.state()) {
            case DAMAGED -> ReplicationState.DAMAGED;
            case SNAPSHOTTING -> progress.pulls() ? ReplicationState.PULLS : ReplicationState.OFFERED;
            case PROBING -> progress.snapshotUnavailable() ? ReplicationState.LACKS : ReplicationState.PROBED;
            case REPLICATING -> ReplicationState.FED;
        };
    }
}
