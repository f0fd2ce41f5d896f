package io.murmuration.sharding.plan;

import io.murmuration.sharding.Placement;
import org.jspecify.annotations.Nullable;

/**
 * One change to one shard. A repair names its node as {@code to}, and has no {@code from}.
 *
 * @param from the node that loses its replica or the leadership; null if a replica is only added
 * @param to the node that gains a replica or the leadership; null if a replica is only removed
 */
public record Step(
        int shard,
        Placement.MoveKind kind,
        @Nullable String from,
        @Nullable String to) {}
