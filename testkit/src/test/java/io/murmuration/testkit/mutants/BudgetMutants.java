package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in dividing a node's disk and heap between writers, refills and idle groups. */
final class BudgetMutants {
    private static final String SOURCE = "node budgets";
    private static final String THROTTLE = "core/log/WriteThrottle.java";
    private static final String ALLOWANCE = "core/log/RefillAllowance.java";
    private static final String LENDING = "actor/table/ShareLending.java";
    private static final String REFILLS = "io.murmuration.testkit.sim.scenario.RefillScenariosTest#";
    private static final String LOGS = "io.murmuration.testkit.sim.scenario.HotLogScenariosTest#";
    private static final String TABLES = "io.murmuration.testkit.sim.node.TableOnDiskTest#";

    private BudgetMutants() {}

    static List<Mutant> refills() {
        return List.of(
                Mutant.of("refill slows no writer", SOURCE, "it restarts for ever")
                        .patch(THROTTLE, "bytesLeft(slowest, now) > 0", "true")
                        .caughtByUnitTest(REFILLS + "aSlowDownloadSlowsTheWritersAndIsNotRepeated"),
                Mutant.of("writers have no floor", SOURCE, "a slow member stops its group")
                        .patch(THROTTLE, "/ FLOOR_BATCHES_PER_TIMEOUT", "* 100")
                        .caughtByUnitTest(REFILLS + "aTricklingDownloadLeavesTheWritersTheirFloor"),
                Mutant.of("dead member slows writers", SOURCE, "its crash costs throughput")
                        .patch(THROTTLE, "SILENCE_TIMEOUTS * timeout", "100 * timeout")
                        .caughtByUnitTest(REFILLS + "aMemberThatDiesSlowsNobody"),
                Mutant.of("repeated pull is progress", SOURCE, "a stalled refill slows the writers")
                        .patch(ALLOWANCE, "fraction > downloaded", "fraction >= downloaded")
                        .caughtByUnitTest(REFILLS + "aDownloadThatOnlyRepeatsItsRequestsSlowsNobody"),
                Mutant.of("refilled member gains no ground", SOURCE, "it never catches up")
                        .patch(ALLOWANCE, "bytes / 2.0", "0.0")
                        .caughtByUnitTest(REFILLS + "aMemberThatReceivesEntriesSlowerThanTheyAreWrittenCatchesUp"),
                Mutant.of("slow installation is a stall", SOURCE, "the refill restarts for ever")
                        .patch(ALLOWANCE, "doublings + 1", "0")
                        .caughtByUnitTest(REFILLS + "aSlowInstallationGetsMoreTimeInEachAttempt"));
    }

    static List<Mutant> lending() {
        return List.of(
                Mutant.of("table borrows nothing", SOURCE, "a hot shard takes many snapshots")
                        .patch(LENDING, "borrow(this).forEach(Runnable::run);", "")
                        .caughtByUnitTest(TABLES + "aHotShardBorrowsTheSharesOfIdleOnes"),
                Mutant.of("held heap is lent", SOURCE, "waking shards exhaust the heap")
                        .patch(LENDING, "Math.min(borrower.target(), left)", "borrower.target()")
                        .caughtByUnitTest(TABLES + "theNodesLimitHoldsWhenIdleShardsWakeWhileABorrowerHangs"),
                Mutant.of("loan is not recalled", SOURCE, "an idle shard keeps half of the heap")
                        .patch(LENDING, "wakes.add(each.wake);", "")
                        .caughtByUnitTest(TABLES + "aShardThatHasCooledReturnsWhatItBorrowed"),
                Mutant.of("loan outlasts its lenders", SOURCE, "one share exceeds the node's limit")
                        .patch(LENDING, "? recall() :", "? List.of() :")
                        .caughtByUnitTest(TABLES + "aBorrowerStaysWithinTheNodesLimitWhenItsLendersLeave"),
                Mutant.of("log borrows no heap", SOURCE, "a hot shard takes many snapshots")
                        .patch("actor/driver/LogDriver.java", "disk::weight", "() -> 1")
                        .caughtByUnitTest(LOGS + "aHotLogBorrowsTheHeapOfIdleOnes"),
                Mutant.of("log borrows no disk space", SOURCE, "a hot shard takes many snapshots")
                        .patch("actor/disk/LogDiskBudget.java", "weight() * equalShare()", "1.0 * equalShare()")
                        .caughtByUnitTest(LOGS + "aHotLogBorrowsTheDiskSpaceOfIdleOnesThatKeepTheirTails"));
    }
}
