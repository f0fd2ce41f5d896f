package io.murmuration.testkit.mutants;

import static io.murmuration.testkit.mutants.SimulatorTrial.TABLES;

import java.util.List;

/** Bugs in how members keep their indices, tables and kinds in step with the stored schema. */
final class SchemaMutants {
    private static final String SOURCE = "stored schema";
    private static final String SCENARIOS = "io.murmuration.testkit.sim.scenario.SchemaScenariosTest#";
    private static final String ROLLOUTS = "io.murmuration.testkit.sim.shards.ServiceRolloutTest#";

    private SchemaMutants() {}

    static List<Mutant> ofServices() {
        return List.of(
                Mutant.of("shard drops by itself", SOURCE, "data is deleted in the middle of a rollout")
                        .patch("core/apply/leader/SchemaReports.java", "!awaitsService", "true")
                        .caughtByUnitTest(ROLLOUTS + "noShardDropsBeforeTheLastNodeAsksForIt"),
                Mutant.of("refusing shard confirms a drop", SOURCE, "no release serves all shards")
                        .patch("sharding/node/DropGate.java", "return false;", "return true;")
                        .caughtByUnitTest(ROLLOUTS + "noShardDropsWhileAnotherRefusesTheRelease"));
    }

    static List<Mutant> all() {
        return List.of(
                Mutant.of("distrusted index is served", SOURCE, "a query misses rows")
                        .patch("machine/internal/Catalog.java", "cells.rules().mismatched().contains(id)", "false")
                        .caughtByUnitTest(SCENARIOS + "aMemberRefusesAnIndexWhoseEntriesAreRightButIncomplete"),
                Mutant.of("changed index function not noticed", SOURCE, "a query misses rows")
                        .patch("actor/driver/EntityScanDriver.java", "!indices.isEmpty()", "false")
                        .caughtByUnitTest(
                                SCENARIOS + "aChangedFunctionIsFoundWithoutAReadOrAWriteAndCostsOnlyItsOwnReaders"),
                Mutant.of("former index entry not noticed", SOURCE, "a follower trusts an entry without a row")
                        .patch("machine/internal/IndexEditCheck.java", "checkEntry(after, former, mismatched);", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.StoredSchemaTest"
                                + "#aFollowerNoticesThatAResultLeavesAnEntryOfItsOwnBuild"),
                Mutant.of("missed build leaves no mark", SOURCE, "an unchanged index waits for an operator")
                        .patch("machine/internal/SchemaChange.java", "writer.mark(target, Stale.OUTDATED);", "")
                        .caughtByUnitTest(SCENARIOS + "aSnapshotRemembersThatAnIndexHasMissedItsBuild"),
                Mutant.of("discarded entries stay", SOURCE, "a former index takes space, or spoils the next build")
                        .patch("machine/internal/SchemaChange.java", "remain ? Stale.OUTDATED.name() : null", "null")
                        .withFaults(TABLES + "UPGRADE")
                        .caughtBy("INDEX_MATCHES", "LIVENESS")
                        .from(4),
                Mutant.of("description leaves the index timer", SOURCE, "two mechanisms manage the indices")
                        .patch(
                                "core/apply/SchemaEntries.java",
                                "state.managed().timers.cancel(Maintenance.INDEX.timer().key());",
                                "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.StoredSchemaTest"
                                + "#theFirstDescriptionTakesOverABuildFromTheTimer"),
                Mutant.of("schema report sent once", SOURCE, "one member refuses its readers for ever")
                        .patch(
                                "core/apply/leader/SchemaReports.java",
                                "stale ? Deadline.after",
                                "false ? Deadline.after")
                        .caughtByUnitTest(SCENARIOS + "theLastDigestOfAStoppedMemberCountsThoughItsFirstReportWasLost"),
                Mutant.of("late schema report heeded", SOURCE, "it undoes a rebuild")
                        .patch("core/apply/leader/SchemaReports.java", "report.applied() >= schema.resetAt(id)", "true")
                        .caughtByUnitTest(SCENARIOS + "lateAndDoubledReportsDoNotUndoARebuild"),
                Mutant.of("fold uses a kind that a member lacks", SOURCE, "one timer stops a majority")
                        .patch("core/apply/leader/RelationSupport.java", "!last.relations().contains(name)", "false")
                        .caughtByUnitTest(SCENARIOS + "anOldLeaderParksTheTimersOfAKindThatItsFollowersDrop"),
                Mutant.of("build ignores a member without the index", SOURCE, "it is built and discarded endlessly")
                        .patch("core/apply/leader/SchemaPlanner.java", "if (reports.anyLacks(id, now))", "if (false)")
                        .caughtByUnitTest(SCENARIOS + "anIndexIsNotBuiltWhileAMemberLacksIt"),
                Mutant.of("leader without an index stays", SOURCE, "a canary destroys it")
                        .patch("core/apply/leader/ReleaseGuard.java", "lacked > 0", "false")
                        .caughtByUnitTest(SCENARIOS + "aLeaderWithoutAnIndexGivesWayToAVoterThatDeclaresIt"),
                Mutant.of("mismatch of a follower invalidates", SOURCE, "a canary fails all readers")
                        .patch(
                                "core/apply/leader/SchemaPlanner.java",
                                "schema.stale(Stale.MISMATCHED).stream()",
                                "reports.stale(SchemaReport::mismatched, now).keySet().stream()")
                        .caughtByUnitTest(
                                SCENARIOS + "aChangedFunctionIsFoundWithoutAReadOrAWriteAndCostsOnlyItsOwnReaders"),
                Mutant.of("member without an index discards it", SOURCE, "a stale node fails all readers")
                        .patch(
                                "core/apply/leader/SchemaPlanner.java",
                                "schema.stale(Stale.OUTDATED).contains(id)",
                                "true")
                        .caughtByUnitTest(SCENARIOS + "aMemberThatReturnsWithoutAnIndexDoesNotDiscardIt"),
                Mutant.of("rebuild ignores a stopped member", SOURCE, "it builds with another function")
                        .patch(
                                "core/apply/leader/IndexRebuilds.java",
                                "stored.get(peer.node())",
                                "stored.getOrDefault(peer.node(), own)")
                        .caughtByUnitTest(SCENARIOS + "aStoppedMemberWithAnUnknownReleasePreventsTheRebuild"),
                Mutant.of("rebuild is not stored", SOURCE, "an index is rebuilt for ever")
                        .patch(
                                "machine/internal/ReleaseDigests.java",
                                "writer.set(Space.SCHEMA.key(REBUILT), text(all));",
                                "")
                        .caughtByUnitTest(SCENARIOS + "aReleaseGetsOneRebuildWhoeverLeads"),
                Mutant.of("leader logs entries that do not match", SOURCE, "a canary spoils the index everywhere")
                        .patch("core/apply/leader/ReleaseGuard.java", "!spoiled.isEmpty()", "false")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.StoredSchemaTest"
                                + "#aWriteThatMissesItsOldEntryIsLeftToAVoterThatMatches"),
                Mutant.of("silence confirms a drop", SOURCE, "a member returns to find its table deleted")
                        .patch(
                                "core/apply/leader/SchemaReports.java",
                                "report != null && agrees",
                                "report == null || agrees")
                        .caughtByUnitTest(SCENARIOS + "aDropWaitsForEveryMemberHoweverOftenTheOthersConfirmIt"),
                Mutant.of("dropped kind keeps its timers", SOURCE, "they stay set aside for ever")
                        .patch("core/apply/SchemaEntries.java", "StoredRelations.isKind(relation) &&", "false &&")
                        .caughtByUnitTest(SCENARIOS + "theNextLeaderFinishesDroppingATableAndAKindWithTimers"));
    }
}
