package io.murmuration.testkit.sim.flow;

import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;

/**
 * The cluster of one seed.
 *
 * @param shards 0 for a single group
 * @param prefersFirst whether the first node of a single group has a higher priority
 * @param foldNanos the leader's time for a caller's command, which sets the capacity of a group
 * @param weight the bytes of such a command
 * @param stateCommands the size of a snapshot, in commands
 * @param logCommands the disk limit of a log, in commands
 */
record FlowProfile(
        long seed,
        Shape shape,
        int nodes,
        int shards,
        boolean prefersFirst,
        long foldNanos,
        int weight,
        int stateCommands,
        int logCommands) {
    /** The election timeout, T. */
    static final long T = 500 * FaultProfile.MILLI;

    private static final int SNAPSHOT_EVERY = 40;
    private static final int CHUNK_BYTES = 200;

    enum Shape {
        PLAIN,
        ENTITIES,
        SHARDED_PLAIN,
        SHARDED_ENTITIES
    }

    /**
     * Consecutive seeds take turns at the situations, and then at the shapes.
     *
     * @param contested whether a service has a shard for each node, so that the balancer wants every node to lead
     */
    static FlowProfile draw(long seed, int situations, boolean contested) {
        SimRandom random = SimRandom.named(seed, "flow profile");
        Shape shape = Shape.values()[Math.floorMod(seed / situations, Shape.values().length)];
        boolean sharded = shape == Shape.SHARDED_PLAIN || shape == Shape.SHARDED_ENTITIES;
        return new FlowProfile(
                seed,
                shape,
                sharded || random.chance(0.7) ? 3 : 5,
                !sharded ? 0 : contested ? 3 : 2,
                !sharded && random.chance(0.75),
                T / (sharded && contested ? random.between(6, 10) : random.between(8, 20)),
                random.nextInt(6_000, 16_000),
                random.nextInt(20, 100),
                SNAPSHOT_EVERY * random.pick(List.of(4, 6, 8)));
    }

    boolean hasEntities() {
        return shape == Shape.ENTITIES || shape == Shape.SHARDED_ENTITIES;
    }

    /** The callers use one shard, unless the balancer may give any of them to a sick node. */
    int loadedGroups() {
        return shards == nodes ? shards : 1;
    }

    /** The leader of a sharded plain state folds each command twice, first in a dry run. */
    int foldsPerCommand() {
        return shape == Shape.SHARDED_PLAIN ? 2 : 1;
    }

    NodeLimits limits() {
        long bytes = (long) SNAPSHOT_EVERY * weight;
        return new NodeLimits(
                64L << 20,
                64L << 20,
                bytes,
                CHUNK_BYTES,
                NodeLimits.WIDE.machine().withSnapshotBytes(bytes));
    }
}
