package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in how a leader protects the members that run another release. */
final class RolloutMutants {

    private static final String SOURCE = "rolling deployments";
    private static final String GUARD = "core/apply/leader/ReleaseGuard.java";
    private static final String SCENARIOS = "io.murmuration.testkit.sim.scenario.RollingDeploymentTest#";

    private RolloutMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "result is not compared with the voters",
                                SOURCE,
                                "an old voter gets an entity that it cannot read")
                        .patch(GUARD, "refusal != null || voters().isEmpty()", "true")
                        .caughtByUnitTest(SCENARIOS + "aNewLeaderWaitsForALateAnnouncement"),
                Mutant.of("new leader awaits no announcement", SOURCE, "it writes the new form while an old voter runs")
                        .patch(GUARD, "request.voters().incomplete()", "false")
                        .caughtByUnitTest(SCENARIOS + "aNewLeaderWaitsForALateAnnouncement"),
                Mutant.of("earlier form overwrites a newer one", SOURCE, "a rollback drops a field on all members")
                        .patch(GUARD, "Stream.of(replaced, ofTimer)", "Stream.of(ofTimer)")
                        .caughtByUnitTest(SCENARIOS + "aRollbackOverwritesANewerFormOnlyWithTheOverride"),
                Mutant.of("learner votes on an earlier check", SOURCE, "a new voter cannot read the latest results")
                        .patch("core/log/LearnerReleaseCheck.java", "answer.sequence() >=", "Long.MAX_VALUE >=")
                        .caughtByUnitTest(SCENARIOS + "aLearnersCheckDoesNotCoverLaterResults"),
                Mutant.of("node forgets that it has given way", SOURCE, "the leadership moves back and forth")
                        .patch("core/log/Rollout.java", "state.yieldTo(release.id());", "")
                        .caughtByUnitTest(
                                SCENARIOS + "neitherAPriorityNorARequestReturnsTheLeadershipBeforeTheRolloutEnds"));
    }
}
