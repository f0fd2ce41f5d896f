package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in what protects a plain state from a changed fold. */
final class PlainFoldMutants {
    private static final String SOURCE = "changed folds";
    private static final String LIFECYCLE = "actor/driver/ReplicaLifecycle.java";
    private static final String MACHINE = "core/apply/Machine.java";
    private static final String TEST = "io.murmuration.testkit.sim.scenario.PlainFoldsTest#";

    private PlainFoldMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("undecodable snapshot skipped", SOURCE, "a new fold rewrites the past")
                        .patch(LIFECYCLE, "return !run().undecodable.isEmpty();", "return false;")
                        .caughtByUnitTest(TEST + "noEntryBeforeAnUndecodableSnapshotIsFoldedAgain"),
                Mutant.of("seed before an undecodable snapshot", SOURCE, "a new fold rewrites the past")
                        .patch(LIFECYCLE, "run().undecodableAt = snapshot.index();", "")
                        .caughtByUnitTest(TEST + "noEntryBeforeAnUndecodableSnapshotIsFoldedAgain"),
                Mutant.of("suspended replica applies", SOURCE, "the rollback stops it")
                        .patch(MACHINE, "suspended = true;", "")
                        .caughtByUnitTest(TEST + "afterAMismatchTheOtherShardOnlyVotesAndStoresUntilTheRollback"),
                Mutant.of("suspended replica leads", SOURCE, "its group answers no caller")
                        .patch(
                                LIFECYCLE,
                                "actors().toElection(new ElectionMessage.Retire()); actors().logOnce",
                                "actors().logOnce")
                        .caughtByUnitTest(TEST + "afterAMismatchTheOtherShardOnlyVotesAndStoresUntilTheRollback"),
                Mutant.of("suspended replica skips its check", SOURCE, "each shard needs a restart")
                        .patch(MACHINE, "suspended && !appliedState.isUnchecked()", "suspended")
                        .caughtByUnitTest(TEST + "eachShardStillChecksItsOwnReplay"),
                Mutant.of("busy group not compared", SOURCE, "a diverged member keeps serving")
                        .patch(MACHINE, "if (due || ", "if (")
                        .caughtByUnitTest(TEST + "anotherReplyStopsAMemberOfABusyGroup"),
                Mutant.of("idle group not compared", SOURCE, "a diverged member keeps serving")
                        .patch("actor/driver/HashExchange.java", "return core.compareLastFold();", "return List.of();")
                        .caughtByUnitTest(TEST + "theLastCommandBeforeAPauseIsCompared"),
                Mutant.of("states not compared", SOURCE, "reads differ without a finding")
                        .patch("actor/driver/StateHashSchedule.java", "exchange.compareState();", "")
                        .caughtByUnitTest(TEST + "anotherStateIsReportedInABusyGroup"),
                Mutant.of("hashes answered without end", SOURCE, "an idle group keeps sending")
                        .patch("actor/driver/HashExchange.java", "answered.add(from)", "true")
                        .caughtByUnitTest(TEST + "aMemberThatReturnsToAnIdleGroupIsCompared"));
    }
}
