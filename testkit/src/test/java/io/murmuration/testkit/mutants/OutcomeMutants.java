package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the list of effects of a restore, and in the recognition of their repetitions. */
final class OutcomeMutants {
    private static final String RULE = "continuous backup";
    private static final String LIST = "data/archive/LaterEffects.java";
    private static final String ROWS = "core/apply/rows/ListedOutcomes.java";
    private static final String SUMMARY = "core/apply/rows/OutcomeSummary.java";
    private static final String TEST = "io.murmuration.testkit.sim.node.ListedOutcomesTest#";
    private static final String ONCE = TEST + "eachOutcomeStandsForOneEffectThroughRestartsAndRepeatedUndos";
    private static final String NEW = TEST + "aDecisionForAllCompletesNothingThatMayFollowFromANewCommand";
    private static final String LATE = TEST + "anOutcomeWithoutARepetitionSkipsNoLaterEffectAndExpires";

    private OutcomeMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("list has only logged outcomes", RULE, "a delivered effect is not listed")
                        .patch(LIST, "boolean attempted = !held ||", "boolean attempted = held &&")
                        .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                        .caughtBy("LISTED_OUTCOMES")
                        .from(5),
                Mutant.of("list omits attempts before a hold", RULE, "an effect that has failed late is not listed")
                        .patch(LIST, "effect.index() <= unheldIndex", "effect.index() > unheldIndex")
                        .withFaults(SimulatorTrial.ARCHIVE + "HOLD,UNRELIABLE_RECEIVER")
                        .caughtBy("LISTED_OUTCOMES")
                        .from(8),
                Mutant.of("list drops results", RULE, "an entity waits for a result for ever")
                        .patch(LIST, "source, outcome, timeMillis, result)", "source, outcome, timeMillis, null)")
                        .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                        .caughtBy("LISTED_OUTCOMES"),
                Mutant.of("outcome is not used up", RULE, "later periods are never charged")
                        .patch("core/apply/ManagedTables.java", "outcomes.removed(effect, now.elapsedMillis());", "")
                        .caughtByUnitTest(ONCE),
                Mutant.of("outcome is stored twice", RULE, "a second undo skips another charge")
                        .patch(ROWS, "rows.get(key(STORED, outcome.id())) != null", "false")
                        .caughtByUnitTest(ONCE),
                Mutant.of("outcome waits for ever", RULE, "a later charge with an equal value is skipped")
                        .patch(ROWS, "|| !isWithin(effect, outcome.afterMillis())", "")
                        .caughtByUnitTest(LATE),
                Mutant.of("two effects take one outcome", RULE, "a new period is never charged")
                        .patch("core/apply/leader/Deliveries.java", " && claims(head, match.outcome())", "")
                        .caughtByUnitTest(TEST + "aRepetitionWithAnotherKeyOrTypeWaitsAndOneOutcomeCompletesOnlyOne"),
                Mutant.of("timer forgets its caller", RULE, "a new order waits")
                        .patch("core/apply/OutcomeEntries.java", "roots.ofTimer(next.timer().key())", "Root.BACKUP")
                        .caughtByUnitTest(NEW),
                Mutant.of("set-aside result forgets its caller", RULE, "a new order is never charged")
                        .patch(
                                "core/apply/EntryApplier.java",
                                "state.managed().outcomes.becomesTimer(effect, key, next.time());",
                                "")
                        .caughtByUnitTest(TEST + "aResultThatWasSetAsideStillFollowsFromItsCaller"),
                Mutant.of("discarded request forgets its caller", RULE, "a new refund is never made")
                        .patch(
                                "core/apply/DiscardedRequests.java",
                                "tables.outcomes.becomesTimer(effect, key, now);",
                                "")
                        .caughtByUnitTest(TEST + "theAnswerToADiscardedRequestStillFollowsFromItsCaller"),
                Mutant.of("decision covers other shards' commands", RULE, "a new order is never charged")
                        .patch(ROWS, "!root.after(outcome.cut()).isRestored()", "false")
                        .caughtByUnitTest(NEW),
                Mutant.of("origin is lost in the receiver", RULE, "a new order takes an old receipt")
                        .patch(
                                "core/apply/rows/WorkRoots.java",
                                "case CALLER -> new Root(Kind.CALLER",
                                "case CALLER -> new Root(Kind.RELAYED")
                        .caughtByUnitTest(TEST + "theOriginOfAnotherShardsCommandDecidesWhetherItsEffectRepeats"),
                Mutant.of("origin outlasts the undone time", RULE, "a new order takes an old receipt")
                        .patch(ROWS, "!mayRepeat(sent, summary().spanMillis)", "false")
                        .caughtByUnitTest(TEST + "aShardNamesTheBackupAsAnOriginOnlyWithinTheUndoneTime"),
                Mutant.of("undone time passes while work waits", RULE, "a late decision charges twice")
                        .patch(ROWS, "startOf(root) + waited", "startOf(root)")
                        .caughtByUnitTest(
                                TEST + "theTimeThatTheArchiveLacksDoesNotPassForWorkThatWaitsBehindADecision"),
                Mutant.of("outcome goes to another entity", RULE, "a cancelled plan is paid, and a new one is not")
                        .patch(
                                ROWS,
                                "key(BY_SIMILARITY, similarity),",
                                "key(BY_SIMILARITY, similarity.getMostSignificantBits()),")
                        .caughtByUnitTest(TEST + "anEffectWithASharedKeyTakesNoOutcomeOfAnotherEntity"),
                Mutant.of("old service stops with its backup", RULE, "its last periods are charged twice")
                        .patch(SUMMARY, "ranMillis >= unheldMillis", "false")
                        .caughtByUnitTest(TEST + "anOldServiceThatWasNotHeldMayHaveRunUntilTheRestoredOneStarts"),
                Mutant.of("expiry covers other shards' commands", RULE, "a late decision ships twice")
                        .patch(ROWS, "now.expectsAny() && millis <= now.shownUntilMillis", "false")
                        .caughtByUnitTest(TEST + "aRepetitionThatAnotherShardCausesAfterTheExpiryWaits"),
                Mutant.of("caller's work stays new to a second undo", RULE, "a subscription is charged twice")
                        .patch(SUMMARY, "cut = Math.max(cut, undone.cut());", "")
                        .caughtByUnitTest(TEST + "aSecondUndoRecognizesWhatCallersHaveBegunSinceTheFirst"),
                Mutant.of("new run takes a skipped run's outcome", RULE, "a daily job does nothing for days")
                        .patch(ROWS, " && root.clockIndex() <= outcome.cut()", "")
                        .caughtByUnitTest(TEST + "aRunAtATimeThatTheOldServiceHasNotSeenTakesNoOutcomeByItself"),
                Mutant.of("each decision extends the list", RULE, "a subscription waits in every period")
                        .patch(ROWS, "? waited : used != null", "? waited : true")
                        .caughtByUnitTest(TEST + "deliveringOtherValuesDoesNotKeepTheListAliveForEver"),
                Mutant.of("outcome matches a caller's effect", RULE, "a new purchase gets an old receipt")
                        .patch("core/apply/rows/WorkRoots.java", "index <= cut ? Kind.BACKUP : kind", "Kind.BACKUP")
                        .caughtByUnitTest(TEST + "theNewEffectOfACallerIsNeitherSkippedNorQuestioned"));
    }
}
