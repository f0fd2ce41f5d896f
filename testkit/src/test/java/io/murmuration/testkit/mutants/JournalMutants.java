package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the embedded journal. The simulator does not run it, so tests on its own simulated disk catch them. */
final class JournalMutants {
    private static final String TOPIC = "Durable mark";
    private static final String TEST = "io.murmuration.persistence.journal.LostEndTest#";

    private JournalMutants() {}

    static List<Mutant> mark() {
        return List.of(
                Mutant.of("The mark advances before the fsync", TOPIC, "A torn write needs an operator.")
                        .patch(
                                "persistence/journal/JournalWriter.java",
                                "long fsyncNanos =",
                                "durable = new DurableMark(place.journal(), durable.segment(),"
                                        + " segment.end() + buffer.bytes()); long fsyncNanos =")
                        .caughtByUnitTest(TEST + "aPowerFailureAtAnyOperationNeedsNoOperator"),
                Mutant.of("The mark always overwrites one slot", TOPIC, "A torn update destroys the evidence.")
                        .patch("persistence/journal/MarkWriter.java", "newest = 1 - newest;", "")
                        .caughtByUnitTest(TEST + "aTornUpdateLeavesThePreviousMark"),
                Mutant.of("The mark is not fsynced", TOPIC, "A power failure destroys the evidence.")
                        .patch("persistence/journal/MarkWriter.java", "file.force(false);", "")
                        .caughtByUnitTest(TEST + "aTornUpdateLeavesThePreviousMark"),
                Mutant.of("A graceful stop leaves the mark behind", TOPIC, "The last commands can vanish unnoticed.")
                        .patch("persistence/journal/Journal.java", "current.finish();", "")
                        .caughtByUnitTest(TEST + "aCutAtAnyByteIsRefusedUntilTheCopyIsCompleted"),
                Mutant.of("An accepted loss is not recorded", TOPIC, "Replicas vote although they have lost data.")
                        .patch("persistence/directory/Storage.java", "loss.begin();", "")
                        .caughtByUnitTest(TEST + "noNodeStartsWhereverTheAcceptanceOfALossStops"));
    }
}
