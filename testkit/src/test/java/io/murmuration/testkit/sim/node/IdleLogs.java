package io.murmuration.testkit.sim.node;

import io.murmuration.actor.memory.MemoryUse;

/** Stands for the logs of other groups, which take their shares of a host's budgets. */
public final class IdleLogs {
    private IdleLogs() {}

    public static void add(SimHost host, int count, long diskBytesEach) {
        for (int added = 0; added < count; added++) {
            host.memory().join(MemoryUse.LOGS, () -> {});
            host.logDisk().join(0).adjust(diskBytesEach, 0, 0);
        }
    }
}
