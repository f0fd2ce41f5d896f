package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the replacement of a corrupt table. */
final class RepairMutants {
    private static final String TOPIC = "entities";
    private static final String TEST = "io.murmuration.testkit.sim.scenario.CorruptTablesTest#";

    private RepairMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("verify stops a corrupt replica", TOPIC, "all members give up their state at once")
                        .patch(
                                "core/apply/entities/EntityHash.java",
                                "table.unwatchedCursor(new byte[0])",
                                "table.cursor()")
                        .caughtByUnitTest(TEST + "membersThatAreAllCorruptKeepServingAfterVerifyAndARestart"),
                Mutant.of("corrupt table never resumed", TOPIC, "a member waits for a copy that none has")
                        .patch("actor/driver/ReplicaLifecycle.java", "mayResume |= !reseeds;", "")
                        .caughtByUnitTest(
                                TEST + "aMemberThatAReadHasStoppedResumesWhenTheTransfersFindTheOthersCorrupt"),
                Mutant.of("replacement at the same index unsaved", TOPIC, "an idle member stays corrupt")
                        .patch("core/snapshot/Snapshots.java", "|| repairs(job)", "")
                        .caughtByUnitTest(TEST + "twoIdleMembersTakeTheTableOfTheThirdAtTheIndexOfTheirOwn"),
                Mutant.of("replacement overtaken", TOPIC, "a busy member stays corrupt")
                        .patch("actor/driver/SnapshotsDriver.java", "core.isRepairing(host.nanos())", "false")
                        .caughtByUnitTest(TEST + "aMembersOwnSnapshotsDoNotOvertakeItsReplacement"));
    }
}
