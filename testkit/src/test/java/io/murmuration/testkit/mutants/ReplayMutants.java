package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the check of a replay against the stored results. */
final class ReplayMutants {
    private static final String TEST = "io.murmuration.core.apply.ResultTrackerTest#";
    private static final String HELD_BACK = TEST + "nothingLeavesTheMachineBeforeTheCheckHasEnded";
    private static final String ALARM = "CORE: gives other results";

    private ReplayMutants() {}

    static List<Mutant> falseAlarms() {
        return List.of(
                Mutant.of("merged ranges lose a digest", "replay check", "an unchanged fold stops its replica")
                        .patch("core/log/PendingResults.java", "decisions += range", "decisions = range")
                        .withFaults("LATEST_LEVEL", "CRASH")
                        .caughtBy(ALARM)
                        .from(6),
                Mutant.of(
                                "results extend across an installed snapshot",
                                "replay check",
                                "a range covers entries that were never applied")
                        .patch("core/log/PendingResults.java", " || range.first() != last + 1", "")
                        .caughtByUnitTest(
                                "io.murmuration.core.log.MetadataWritesTest#aRangeOfResultsEndsAtASnapshotAndAtAGap"),
                Mutant.of("part of a range is compared", "replay check", "a replay from a snapshot stops")
                        .patch("core/apply/ReplayCheck.java", "element().first() <= index", "element().last() <= index")
                        .caughtByUnitTest(TEST + "aRangeThatAnotherMembersSnapshotOverlapsIsSkipped"),
                Mutant.of("results noted below their level", "replay check", "a rollback cannot read the journal")
                        .patch("core/apply/ResultTracker.java", "first == NONE && isActive()", "first == NONE")
                        .caughtByUnitTest(TEST + "nothingIsNotedBeforeTheActivation"));
    }

    static List<Mutant> missedChanges() {
        return List.of(
                Mutant.of("changed replay continues", "replay check", "a changed fold rewrites history")
                        .patch("core/apply/Machine.java", "if (rewritten != null)", "if (false)")
                        .caughtByUnitTest(TEST + "theMessageNamesTheEntriesAndTheWaysOut"),
                Mutant.of("snapshot during the check", "replay check", "a rewritten state becomes permanent")
                        .patch("core/apply/Machine.java", "if (appliedState.isUnchecked()) {", "if (false) {")
                        .caughtByUnitTest(HELD_BACK),
                Mutant.of("replies during the check", "replay check", "a caller gets a rewritten reply")
                        .patch("core/apply/Machine.java", "answering() && !appliedState.isUnchecked()", "answering()")
                        .caughtByUnitTest(HELD_BACK),
                Mutant.of("streams during the check", "replay check", "a watcher sees a rewritten state")
                        .patch("core/apply/Watches.java", "appliedState.isUnchecked()", "false")
                        .caughtByUnitTest(HELD_BACK),
                Mutant.of(
                                "range extends across a snapshot",
                                "replay check",
                                "the entries after a snapshot are not checked")
                        .patch("core/apply/Machine.java", "results.snapshotTaken();", "")
                        .caughtByUnitTest(TEST + "aRangeBeginsAfterEachSnapshot"),
                Mutant.of("override has no end", "replay check", "one override hides every later change")
                        .patch("core/apply/ReplayOverride.java", " && index <= last", "")
                        .caughtByUnitTest(TEST + "anOverrideCoversOnlyItsGroupAndRangeAndEndsInASnapshot"));
    }
}
