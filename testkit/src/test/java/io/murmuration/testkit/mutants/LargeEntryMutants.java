package io.murmuration.testkit.mutants;

import java.util.List;

/** Planted bugs in the replication of entries that exceed a message. */
final class LargeEntryMutants {
    private static final String SOURCE = "large entries";
    private static final String TEST = "io.murmuration.core.log.LargeEntryTest#";

    private LargeEntryMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("a lost piece", SOURCE, "a follower logs a result with a gap")
                        .patch("core/log/PieceAssembler.java", "nextClearBit(partial.held)", "length()")
                        .caughtByUnitTest(TEST + "aLostPieceIsSentAgainWithoutTheOthers"),
                Mutant.of("a stale piece", SOURCE, "a follower gets pieces of one entry for the next")
                        .patch("core/log/PieceSender.java", "if (index != 0) {", "if (false) {")
                        .caughtByUnitTest(TEST + "anEntryThatWasBegunInPiecesAndSentWholeIsNotContinued"),
                Mutant.of("full log begins dry runs", SOURCE, "a queue of tiny commands exhausts the heap")
                        .patch("core/log/BatchGate.java", "dryRun.addsResults()", "false")
                        .caughtByUnitTest(TEST + "aFullLeaderBeginsNoDryRunUntilItsMachineHasCaughtUp"),
                Mutant.of("follower has no room for a large entry", SOURCE, "the group commits nothing more")
                        .patch("core/log/LogLimits.java", "(exempt ||", "(")
                        .caughtByUnitTest(TEST + "aNewLeaderCommitsALargeEntryThatFillsTheLogsOfItsFollowers"));
    }
}
