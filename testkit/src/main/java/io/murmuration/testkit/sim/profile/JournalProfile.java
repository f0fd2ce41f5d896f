package io.murmuration.testkit.sim.profile;

import io.murmuration.core.model.Replay;
import io.murmuration.testkit.sim.Fault;
import java.util.List;

/**
 * How much of the log the nodes of a run keep, and how reliably they read it back.
 *
 * @param startupBytes how much of its committed log a starting replica keeps in the heap
 * @param diskBytes a node's disk limit, for each of its groups
 * @param failingReads the probability that a read fails or misses a record
 */
public record JournalProfile(long startupBytes, long diskBytes, double failingReads) {
    public static final JournalProfile DEFAULT = new JournalProfile(Replay.STARTUP_BYTES, 1L << 44, 0);

    /** The disk limit is a small multiple of what the log needs without a slow follower. */
    public static JournalProfile draw(FaultProfile profile, SimRandom random) {
        long needed = profile.steady == null ? profile.limits.logBytesMax() : 4 * profile.limits.tailBytesMax();
        return new JournalProfile(
                random.pick(List.of(0L, 1_000L, Replay.STARTUP_BYTES)),
                needed * random.pick(List.of(1, 2, 8)),
                profile.has(Fault.FAILING_SYNC) ? 0.1 : 0);
    }
}
