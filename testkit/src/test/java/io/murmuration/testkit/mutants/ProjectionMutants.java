package io.murmuration.testkit.mutants;

import static io.murmuration.testkit.mutants.SimulatorTrial.FEED;
import static io.murmuration.testkit.mutants.SimulatorTrial.SHARDS;

import java.util.List;

/** Bugs that erase a projection's target, or call an incomplete one current. */
final class ProjectionMutants {
    static final String RULES = "io.murmuration.actor.feed.ProjectionRulesTest#";

    private static final String SOURCE = "projections";
    private static final String PLANNER = "actor/feed/ProjectionPlanner.java";

    private ProjectionMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("lost offset resets", SOURCE, "undone events are erased")
                        .patch(PLANNER, "LOST -> foreign(offset)", "LOST -> refill(\"\")")
                        .withFaults(SHARDS + FEED + "RESTORE_BACKUP,LOST_MAJORITY")
                        .caughtBy("TARGET_KEPT"),
                Mutant.of("refusing target is reset", SOURCE, "a stale target becomes an empty one")
                        .patch(PLANNER, "notes.refused() &&", "false &&")
                        .caughtByUnitTest(RULES + "aTargetThatHasRefusedAnEventIsNotReset"),
                Mutant.of("offsets name no group", SOURCE, "a lost offset seems only trimmed")
                        .patch("core/apply/feed/FeedRows.java", "history.excludes(after, end)", "false")
                        .caughtByUnitTest(RULES + "anOffsetNamesItsHistoryAfterItsEventIsGone"),
                Mutant.of("trimmed offset is trusted", SOURCE, "undone events are erased")
                        .patch(PLANNER, "&& !isOwn(offset)", "&& false")
                        .caughtByUnitTest(RULES + "undoneEventsOutlastTheRetention"),
                Mutant.of("stopped shard trusts its tag", SOURCE, "the events that old copies have undone are erased")
                        .patch(PLANNER, "!offset.equals(notes.reached())", "false")
                        .caughtByUnitTest(RULES + "eventsThatOldCopiesHaveUndoneOutlastTheRetention"),
                Mutant.of("restored record is trusted", SOURCE, "an unchecked target is current")
                        .patch("core/apply/feed/FeedRows.java", "each.restored()", "each")
                        .caughtByUnitTest(RULES + "aRestoredProjectionIsCurrentOnlyAfterItHasSeenItsTarget"),
                Mutant.of("resumes at the last restore", SOURCE, "earlier events are skipped")
                        .patch(PLANNER, "afterKept(shared)", "origin.history().lastFork()")
                        .caughtByUnitTest(RULES + "resumingReachesBackOverSeveralRestoresAndALaggingReport"),
                Mutant.of("all empty feeds are alike", SOURCE, "a rehearsal's state is current")
                        .patch(PLANNER, "|| isOwnStart(offset)", "|| true")
                        .caughtByUnitTest(RULES + "theStateOfAnotherServiceIsNeitherTrustedNorErased"),
                Mutant.of("newest event moves on", SOURCE, "the events of an outage are skipped")
                        .patch(PLANNER, "? needed : start", "? start : start")
                        .caughtByUnitTest(RULES + "theNewestEventIsThatOfTheStartOrRebuildWhileTheTargetIsDown"),
                Mutant.of("first start always resets", SOURCE, "a history table is erased")
                        .patch(PLANNER, "begin(canRefill())", "begin(true)")
                        .caughtByUnitTest(RULES + "aFirstStartKeepsWhatItCannotRefill"),
                Mutant.of("lost offset is a first start", SOURCE, "events are doubled")
                        .patch(PLANNER, "known.hadPosition() ?", "false ?")
                        .caughtByUnitTest(RULES + "aTargetWithoutOffsetAndResetGetsNoEventTwice"),
                Mutant.of("added shard ignores the others", SOURCE, "it writes beside the data of fewer shards")
                        .patch("actor/feed/TargetPositions.java", "target.positionOf(0)", "other")
                        .caughtByUnitTest(RULES + "anAddedShardWritesNothingBesideTheDataOfFewerShards"),
                Mutant.of("partition rules are alike", SOURCE, "a rebuild keeps the rows that have changed shards")
                        .patch("actor/feed/ShardLayout.java", "!rule.equals(written.rule)", "false")
                        .caughtByUnitTest(RULES + "aTargetOfAnotherPartitionRuleIsNotWritten"),
                Mutant.of("idle projection polls", SOURCE, "its shard never becomes quiescent")
                        .patch("actor/feed/ProjectionRunner.java", "watch(idle);", "poll();")
                        .caughtByUnitTest(RULES + "anIdleProjectionSeldomWakesItsShardAndStillFailsOver"));
    }
}
