package io.murmuration.sharding.placement;

/** The effects of the placement group. */
public sealed interface PlacementEffect {
    /** Runs the planner on the leader's map. It runs outside the fold, so its rules may differ between releases. */
    record ComputePlan() implements PlacementEffect {}

    /** Sends a move's membership request or leadership transfer to its group. */
    record RequestMove(ServiceIdentity identity, int shard, Move move) implements PlacementEffect {}
}
