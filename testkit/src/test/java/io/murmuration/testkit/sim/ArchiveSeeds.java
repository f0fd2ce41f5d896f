package io.murmuration.testkit.sim;

import io.murmuration.testkit.sim.shards.ArchiveCounts;

/** Runs a seed of {@code --machine ARCHIVE} for a test in another package. */
public final class ArchiveSeeds {
    private ArchiveSeeds() {}

    public static Report run(long seed, Fault... faults) {
        return BuiltInMachine.ARCHIVE.run(
                seed, cluster -> cluster.faults(faults).archiving(new ArchiveCounts()));
    }
}
