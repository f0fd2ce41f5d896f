package io.murmuration.sharding;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in a sharded service.
 *
 * @param host whether this node may host replicas; false for a client
 * @param groups the groups that have a replica on this node, including the placement group
 * @param moving those of {@code groups} that are moving to or from this node, and so need not be healthy here
 * @param problem why this node cannot serve yet or any more, or null. An unavailable placement group is no such reason
 */
public record LocalShards(
        boolean host,
        Set<String> groups,
        Set<String> moving,
        @Nullable String problem) {
    /** Copies the sets. */
    public LocalShards {
        groups = Set.copyOf(groups);
        moving = Set.copyOf(moving);
    }
}
