package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in dividing a node's disk and heap between busy and idle groups. */
final class BudgetMutants {
    private static final String SOURCE = "node budgets";
    private static final String LENDING = "actor/table/ShareLending.java";
    private static final String LOGS = "io.murmuration.testkit.sim.scenario.HotLogScenariosTest#";
    private static final String TABLES = "io.murmuration.testkit.sim.node.TableOnDiskTest#";

    private BudgetMutants() {}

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
