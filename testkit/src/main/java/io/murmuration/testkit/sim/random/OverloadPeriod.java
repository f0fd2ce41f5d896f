package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.profile.SimRandom;

/**
 * Offers a group two to five times its capacity for a while, amid the run's other faults. Folds and reads are so slow
 * meanwhile that a few hundred calls suffice.
 */
final class OverloadPeriod {
    private static final int LASTING_TIMEOUTS = 6;

    private OverloadPeriod() {}

    /** Schedules one period, which ends before the faults do. */
    static void schedule(RunningGroup group, long faultsNanos, SimRandom random) {
        long timeout = group.group().electionTimeout().toNanos();
        long lasting = Math.min(LASTING_TIMEOUTS * timeout, faultsNanos / 2);
        long start = random.between(faultsNanos / 4, faultsNanos - lasting);
        long cost = timeout / random.between(6, 12);
        long gap = cost / random.between(3, 6);
        group.later(start, "overload begins", () -> group.setWorkNanos(cost));
        for (long at = start; at < start + lasting; at += gap) {
            group.later(at, "", () -> group.clients().arrive(random.between(timeout / 2, 4 * timeout)));
        }
        group.later(start + lasting, "overload ends", () -> group.setWorkNanos(0));
    }
}
