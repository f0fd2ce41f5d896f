package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.node.IdleLogs;
import io.murmuration.testkit.sim.profile.NodeLimits;
import org.junit.jupiter.api.Test;

/** Counts the snapshots that the log of one busy group among 128 requests for 50 MB of commands. */
final class HotLogScenariosTest {
    private static final long MIB = 1 << 20;

    private static int snapshots(long diskBytes, long idleDiskBytes, long memoryBytes) {
        LoadedGroup group = new LoadedGroup(NodeLimits.WIDE, diskBytes, memoryBytes);
        group.start(100_000);
        group.nodes().forEach(node -> IdleLogs.add(node.host(), 127, idleDiskBytes));
        assertThat(group.write(20)).isEqualTo(500);
        return group.snapshots.size();
    }

    @Test
    void aHotLogBorrowsTheHeapOfIdleOnes() {
        assertThat(snapshots(1L << 40, 0, 8 * MIB)).isBetween(1, 4);
    }

    @Test
    void aHotLogBorrowsTheDiskSpaceOfIdleOnesThatKeepTheirTails() {
        assertThat(snapshots(128 * MIB, MIB / 2, Long.MAX_VALUE)).isBetween(1, 4);
    }
}
