package io.murmuration.testkit.sim.profile;

import io.murmuration.core.apply.MachineSettings;

/**
 * The size limits of every node in a run.
 *
 * @param gatewayBytesMax the limit on a Gateway's pending commands
 * @param logBytesMax the size of the in-memory log at which the leader reports overload
 * @param tailBytesMax how much of the log before a snapshot is kept for slow followers
 * @param machine the snapshot threshold, the divergence check interval and the session limits
 */
public record NodeLimits(
        long gatewayBytesMax, long logBytesMax, long tailBytesMax, int chunkBytes, MachineSettings machine) {
    /** Limits so high that a run does not reach them or trigger a snapshot. */
    public static final NodeLimits WIDE =
            new NodeLimits(16L << 20, 1L << 40, 0, 1_000, MachineSettings.DEFAULT.withSnapshotBytes(1L << 40));

    /** The largest snapshot. */
    public static final long SNAPSHOT_BYTES_MAX = 1 << 20;

    /** The initial entity of a machine that has runs which limit the tail only by the logs' scarce memory. */
    public interface LongTail {}

    /** Returns a copy with a tail that is larger than any snapshot. */
    NodeLimits withLongTail() {
        return new NodeLimits(gatewayBytesMax, logBytesMax, SNAPSHOT_BYTES_MAX, chunkBytes, machine);
    }

    /** Returns a copy with other state machine settings. */
    NodeLimits with(MachineSettings other) {
        return new NodeLimits(gatewayBytesMax, logBytesMax, tailBytesMax, chunkBytes, other);
    }
}
