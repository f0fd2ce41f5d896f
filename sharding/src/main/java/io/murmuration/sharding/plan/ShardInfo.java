package io.murmuration.sharding.plan;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A shard, as the planner sees it.
 *
 * @param voters its voters; empty while they are unknown. One that is not among the nodes counts as unreachable
 * @param leader its leader, or null if none is known
 * @param lostDisks the voters that run with an empty disk
 * @param barred the nodes that still hold the data of a former replica, and so cannot be a target yet
 * @param inProgress the step in progress, or null
 * @param backingOff whether no step may start now
 */
public record ShardInfo(
        int number,
        List<String> voters,
        @Nullable String leader,
        Set<String> lostDisks,
        Set<String> barred,
        @Nullable Step inProgress,
        boolean backingOff) {
    public ShardInfo {
        voters = List.copyOf(voters);
        lostDisks = Set.copyOf(lostDisks);
        barred = Set.copyOf(barred);
    }
}
