package io.murmuration.sharding.node;

import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.sharding.placement.PlacementMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Follows this node's replicas until they have applied what they had stored, because only that shows whether one
 * refuses the release. Not thread-safe.
 */
final class StartCheck {
    /** The end of a log is applied only under a leader, but a shard without a quorum must not hold up the others. */
    private static final int LEADERLESS_TIMEOUTS = 10;

    private final long leaderlessNanos;
    private final Map<Integer, Replay> replays = new HashMap<>();
    private final Map<Integer, Long> firstStops = new HashMap<>();
    private final Set<Integer> checked = new HashSet<>(Set.of(PlacementMap.PLACEMENT));

    private record Replay(long last, long since) {}

    StartCheck(Duration electionTimeout) {
        this.leaderlessNanos = LEADERLESS_TIMEOUTS * electionTimeout.toNanos();
    }

    List<Integer> unchecked(Set<Integer> running) {
        return running.stream().filter(shard -> !checked.contains(shard)).toList();
    }

    void note(int shard, Status status, long now) {
        ReplicaRole role = status.replicaRole();
        if (role == ReplicaRole.STOPPED || role == ReplicaRole.RECOVERING) {
            replays.remove(shard);
        }
        boolean done = switch (role) {
            case RECOVERING, STALLED -> false;
            // Only time tells whether it restarts, and then meets data that it refuses.
            case STOPPED -> now - firstStops.computeIfAbsent(shard, first -> now) >= leaderlessNanos;
            default -> !role.participates() || hasReplayed(shard, status, now);
        };
        if (done) {
            checked.add(shard);
        }
    }

    private boolean hasReplayed(int shard, Status status, long now) {
        if (status.replicaRole().votes() && status.members().isEmpty()) {
            return false; // Its log has stopped while it was being asked.
        }
        Replay replay = replays.computeIfAbsent(shard, first -> new Replay(status.last(), now));
        if (isOverdue(shard, now)) {
            return status.applied() >= status.commit() || (replay.last() > 0 && status.applied() >= replay.last());
        }
        // A log that has not answered looks empty.
        return status.last() > 0
                && status.applied() >= (replay.last() > 0 ? Math.min(replay.last(), status.last()) : status.last());
    }

    /** Whether a replica runs without a state because of this release, and no member has supplied one in time. */
    boolean isStuck(int shard, Status status, long now) {
        return isOverdue(shard, now)
                && String.valueOf(status.problem())
                        .startsWith("The release on " + status.node() + " " + Refusals.INCOMPATIBLE_RELEASE);
    }

    private boolean isOverdue(int shard, long now) {
        Replay replay = replays.get(shard);
        return replay != null && now - replay.since() >= leaderlessNanos;
    }
}
