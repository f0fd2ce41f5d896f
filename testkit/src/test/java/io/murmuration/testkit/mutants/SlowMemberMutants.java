package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that hide a slow member, or let it cost the others more than a stopped one. */
final class SlowMemberMutants {
    private static final String SOURCE = "slow members";
    private static final String METER = "core/log/LagMeter.java";
    private static final String REPLICATION = "core/log/Replication.java";
    private static final String REFILLS = "io.murmuration.testkit.sim.scenario.RefillScenariosTest#";
    private static final String FOLLOWERS = "io.murmuration.core.log.SlowFollowerTest#";

    private SlowMemberMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("advice omits the installation", SOURCE, "the advised limit is too small")
                        .patch("core/log/Lag.java", "(downloadNanos + installNanos)", "downloadNanos")
                        .caughtByUnitTest(REFILLS + "theAdvisedLimitLetsASlowInstallationFinish"),
                Mutant.of("advice omits the other logs", SOURCE, "the advised limit is too small")
                        .patch("core/log/Lag.java", "room * retention.logs()", "room")
                        .caughtByUnitTest(REFILLS + "theAdviceCoversTheOtherLogsOfTheNode"),
                Mutant.of("each download is measured alone", SOURCE, "the finding comes and goes")
                        .patch(METER, "episode == null ? new Episode() : episode", "new Episode()")
                        .caughtByUnitTest(REFILLS + "theAdvisedLimitLetsASlowDownloadFinish"),
                Mutant.of("refill waits for a slower one", SOURCE, "a healthy member stays behind")
                        .patch(REPLICATION, "return download;", "")
                        .caughtByUnitTest(FOLLOWERS + "anotherFollowerJoinsTheDownloadInsteadOfWaitingForIt"),
                Mutant.of("refill waits for a futile one", SOURCE, "a healthy member stays behind")
                        .patch(REPLICATION, "state.emit(new Effect.Outdated(index));", "")
                        .caughtByUnitTest(
                                FOLLOWERS + "anotherFollowerReplacesADownloadFromWhichTheLogNoLongerContinues"),
                Mutant.of("slow learner is kept", SOURCE, "it blocks all membership changes")
                        .patch("core/log/LearnerCatchUp.java", "lag.repeats() >= REPEATS_MAX", "false")
                        .caughtByUnitTest("io.murmuration.core.log.LogChangeTest#"
                                + "learnerThatNeedsOneSlowDownloadAfterAnotherIsDropped"),
                Mutant.of("retained entries fill other logs", SOURCE, "another group refuses commands")
                        .patch(
                                "actor/disk/LogDiskBudget.java",
                                "required.get() - countedRequired",
                                "held.get() - counted")
                        .caughtByUnitTest("io.murmuration.actor.disk.LogDiskBudgetTest#"
                                + "whatOneLogRetainsForASlowMemberGivesWayToTheCommandsOfAnother"));
    }
}
