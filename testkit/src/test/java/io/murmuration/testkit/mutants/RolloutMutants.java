package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in how a leader protects the members that run another release. */
final class RolloutMutants {

    private static final String SOURCE = "rolling deployments";
    private static final String GUARD = "core/apply/leader/ReleaseGuard.java";
    private static final String SCENARIOS = "io.murmuration.testkit.sim.scenario.RollingDeploymentTest#";

    private static final String RELEASES = "core/log/MemberReleases.java";
    private static final String BAD = "io.murmuration.testkit.sim.scenario.BadReleaseTest#";
    private static final String PLAIN = "io.murmuration.testkit.sim.scenario.PlainRetentionTest#";

    private RolloutMutants() {}

    static List<Mutant> all() {
        return Stream.concat(ofOldVoters().stream(), ofBadReleases().stream()).toList();
    }

    private static List<Mutant> ofBadReleases() {
        return List.of(
                Mutant.of("voter that cannot read the data is protected", SOURCE, "a stale node stops the majority")
                        .patch(RELEASES, "!(fitOf(peer).isUnadopted() && fitOf(peer).unreadable())", "true")
                        .caughtByUnitTest(BAD + "aStaleNodeAfterARolloutHoldsUpNothing"),
                Mutant.of("timer follows a changed key", SOURCE, "it changes another entity than its own")
                        .patch("core/apply/leader/TimerOwners.java", "TimerKey.prefix(kind.name(), key)", "\"\"")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.StoredSchemaTest#"
                                + "aTimerIsParkedWhileItsCommandHasAnotherKey"),
                Mutant.of("voter that applies nothing is protected", SOURCE, "commands wait for it for ever")
                        .patch("core/log/Leader.java", "releases.stalled(stalled.voters());", "")
                        .caughtByUnitTest(BAD + "aVoterThatAppliesNothingIsNotProtected"),
                Mutant.of("one new node outvotes a stalled majority", SOURCE, "no rollback is possible")
                        .patch(RELEASES, "adopted ? serves : runs", "serves")
                        .caughtByUnitTest(BAD + "oneNewNodeWritesNothingThatAStalledMajorityCannotRead"),
                Mutant.of("conflicting canary is protected", SOURCE, "the majority refuses what it lacks")
                        .patch(RELEASES, "serves.and(conflicts.negate())", "serves")
                        .caughtByUnitTest(BAD + "aCanaryThatConflictsBeforeAnythingIsStoredLosesToTheMajority"),
                Mutant.of(
                                "leader keeps what it cannot read",
                                SOURCE,
                                "a canary refuses commands that others could fold")
                        .patch(GUARD, "defer(request.voters().readers());", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.UnreadableEntitiesTest#"
                                + "aLeaderLeavesWhatItCannotReadToAnotherVoterBeforeItsScanHasEnded"),
                Mutant.of("any other code is a majority", SOURCE, "a looser canary stores what the others cannot read")
                        .patch(
                                "core/log/MemberReleases.java",
                                "? majority.contains(peer.node())",
                                "? hasOtherCode(peer)")
                        .caughtByUnitTest(BAD + "theMajorityDoesNotGiveWayToACanaryWithALooserCommand"),
                Mutant.of("leader keeps what it cannot decode", SOURCE, "a canary refuses the others' commands")
                        .patch("core/log/Rollout.java", "decoders.isEmpty() || !mayDefer(now)", "true")
                        .caughtByUnitTest(BAD + "aCanaryWithAStricterCommandGivesWayToTheMajority"),
                Mutant.of("leader without a class stays", SOURCE, "a canary fails all commands")
                        .patch(GUARD, "defer(request.voters().majority());", "")
                        .caughtByUnitTest(BAD + "aCanaryThatLacksAClassGivesWayToTheMajority"),
                Mutant.of("canary shortens the retention", SOURCE, "retries are applied again after a rollback")
                        .patch("core/apply/leader/KeyRetention.java", "schema.hasOtherFacts()", "now == -1")
                        .caughtByUnitTest(BAD + "keysAreKeptUntilAllVotersHaveTheShorterRetention"),
                Mutant.of("kept keys crowd out new ones", SOURCE, "a shorter retention refuses all keyed commands")
                        .patch("core/apply/leader/KeyRetention.java", "outlived ? 0 :", "outlived ? 1 :")
                        .caughtByUnitTest(BAD + "keysThatAreKeptForARollbackCrowdOutNoNewOnes"),
                Mutant.of("canary trims the feed", SOURCE, "consumers miss events after a rollback")
                        .patch("core/apply/AppliedState.java", "hasOtherFacts() ?", "hasOtherRelations() ?")
                        .caughtByUnitTest(BAD + "eventsAreKeptUntilAllVotersHaveTheShorterRetention"),
                Mutant.of("plain canary shortens the retention", SOURCE, "retries are applied again after a rollback")
                        .patch("core/apply/leader/LeaderTasks.java", "voters != null && voters.keepsKeys()", "false")
                        .caughtByUnitTest(PLAIN + "aCanaryDropsNoKeys"),
                Mutant.of("plain canary trims in its replay", SOURCE, "consumers miss events after a rollback")
                        .patch(
                                "core/apply/leader/VoterRetentions.java",
                                "suspendLimits(!known)",
                                "suspendLimits(false)")
                        .caughtByUnitTest(PLAIN + "aCanaryDropsNoEvents"),
                Mutant.of("idle group has no decoders", SOURCE, "a canary refuses the majority's commands")
                        .patch("core/log/MemberReleases.java", " || majority.contains(peer.node())", "")
                        .caughtByUnitTest(
                                BAD + "aCanaryThatLacksACommandGivesWayThoughTheGroupWasIdleUnderTheLastRelease"),
                Mutant.of("other effects count as adopted", SOURCE, "a canary stops the majority's effects")
                        .patch("actor/driver/EntityScanDriver.java", " && !schema.hasOtherFacts()", "")
                        .caughtByUnitTest(BAD + "aCanaryThatDiffersOnlyInItsEffectsLosesToTheMajority"),
                Mutant.of("unrecorded releases count as one", SOURCE, "nodes refuse the release that a canary follows")
                        .patch("core/log/MemberReleases.java", "fit.facts().equals(state.fit().facts())", "true")
                        .caughtByUnitTest(BAD + "aCanaryRecordsNoFactsThoughTheGroupWasIdleUnderTheLastRelease"),
                Mutant.of("canary records its samples", SOURCE, "nodes refuse the release that a canary follows")
                        .patch("core/apply/leader/SchemaPlanner.java", "reports.allHaveOwnCode(now)", "now != -1")
                        .caughtByUnitTest(BAD + "anIdleGroupRecordsTheSamplesOnceAllMembersHaveThemAndAdoptsNothing"),
                Mutant.of("idle group records no samples", SOURCE, "a canary serves an edited migration")
                        .patch("core/apply/leader/SchemaPlanner.java", "reports.allHaveOwnCode(now)", "now == -1")
                        .caughtByUnitTest(BAD + "anIdleGroupRecordsTheSamplesOnceAllMembersHaveThemAndAdoptsNothing"),
                Mutant.of("snapshot keeps withdrawn samples", SOURCE, "one node refuses the corrected release")
                        .patch("core/apply/SchemaEntries.java", " || withdrawsSamples(change, table)", "")
                        .caughtByUnitTest(BAD + "anIdleGroupRecordsTheSamplesOnceAllMembersHaveThemAndAdoptsNothing"),
                Mutant.of("canary records its facts", SOURCE, "check-release approves the bad release")
                        .patch(GUARD, " || own.type().equals(DeclaredSchema.FACTS)", "")
                        .caughtByUnitTest(BAD + "theFactsOfAReleaseAreRecordedOnceAllVotersHaveIt"),
                Mutant.of("leader gives way to a canary without the feed", SOURCE, "the feed lacks events")
                        .patch(GUARD, "return feed != null", "return false && feed != null")
                        .caughtByUnitTest(BAD + "aLeaderKeepsPublishingBesideACanaryWithoutTheFeed"),
                Mutant.of("canary limits a release that is not adopted yet", SOURCE, "a quiet group refuses all writes")
                        .patch("core/log/MemberReleases.java", "Quorum.reached(state.members(), same)", "false")
                        .caughtByUnitTest("io.murmuration.core.log.FeatureActivationTest#"
                                + "aCanaryDoesNotHoldUpTheCommandsOfAQuorum"),
                Mutant.of("new kind moves no leadership", SOURCE, "its callers are refused until the rollout ends")
                        .patch(GUARD, "StoredRelations.isKind(cause.relation())", "false")
                        .caughtByUnitTest(BAD + "aFoldThatCallsANewKindIsLeftToAnOldVoter"));
    }

    private static List<Mutant> ofOldVoters() {
        return List.of(
                Mutant.of(
                                "result is not compared with the voters",
                                SOURCE,
                                "an old voter gets an entity that it cannot read")
                        .patch(GUARD, "refusal != null || voters().isEmpty()", "true")
                        .caughtByUnitTest(SCENARIOS + "aNewLeaderWaitsForALateAnnouncement"),
                Mutant.of("fields are compared by names alone", SOURCE, "an old voter cannot read a widened field")
                        .patch("core/log/PeerTypeSupport.java", "PartHashes.lacking(own, names)", "Set.<String>of()")
                        .caughtByUnitTest(SCENARIOS + "aLeaderThatHasWidenedAFieldGivesWayOnce"),
                Mutant.of("leader gives way to a retyped field", SOURCE, "a bad canary leads, or stops all writes")
                        .patch("core/apply/leader/VoterForms.java", " && !contradictsData(name, types)", "")
                        .caughtByUnitTest(SCENARIOS + "theReleaseThatFitsTheDataLeadsIfTheTypesOfAFieldAreUnrelated"),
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
                        .patch("core/log/Rollout.java", "ifPresent(state::yieldTo)", "ifPresent(any -> {})")
                        .caughtByUnitTest(
                                SCENARIOS + "neitherAPriorityNorARequestReturnsTheLeadershipBeforeTheRolloutEnds"));
    }
}
