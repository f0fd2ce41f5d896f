package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in timers, effects and idempotency keys that need a full backlog, another release or an operator. */
final class PendingWorkMutants {
    private static final String RESUMES = "core/apply/leader/ResumeSchedule.java";
    private static final String RUNNER = "actor/driver/EffectRunner.java";
    private static final String HELD = "io.murmuration.core.apply.HeldTimersTest#";
    private static final String ANY_KEY =
            "io.murmuration.core.apply.ManagedStateTest#aFoldCanUseAnyKeyOnlyFromLevelFiveOn";
    private static final String ATTEMPTS = "io.murmuration.actor.driver.EffectRunnerTest#";

    private PendingWorkMutants() {}

    static List<Mutant> overload() {
        return List.of(
                Mutant.of("a timer is postponed, not parked", "timers", "waiting timers flood the log")
                        .patch(
                                "core/apply/leader/Refusal.java",
                                "new Payload.Held(original, new ManagedState.Parked(queue))",
                                "aborted(original, why)")
                        .withJobs("UNRELIABLE_RECEIVER")
                        .caughtBy("IDLE_LOG"),
                Mutant.of("timers resume without room", "timers", "waiting timers flood the log")
                        .patch(RESUMES, "tables.effects.roomOf(queue, limit)", "1")
                        .caughtByUnitTest(HELD + "parkingCostsOneEntryAndWaitingNone"),
                Mutant.of("a timer overtakes parked ones", "timers", "effects of a key are out of order")
                        .patch("core/apply/leader/BacklogCheck.java", "|| timers.isBehind(timer, queue)", "")
                        .withJobs("UNRELIABLE_RECEIVER", "SLOW_MAILBOX")
                        .from(70)
                        .caughtBy("TIMER_ORDER"),
                Mutant.of("a delivery resumes no timer", "timers", "a parked timer never fires")
                        .patch(
                                "core/apply/ManagedTables.java",
                                "timers.countIn(queue) > 0) { mayResume",
                                "timers.countIn(queue) < 0) { mayResume")
                        .withJobs("UNRELIABLE_RECEIVER")
                        .from(43)
                        .caughtBy("TIMER_FIRES"),
                Mutant.of("callers take all room from parked timers", "timers", "timers starve under load")
                        .patch(
                                "core/apply/leader/BacklogCheck.java",
                                "effects().isNearlyFull(limit)",
                                "queue.isEmpty()")
                        .caughtByUnitTest(HELD + "callersLeaveTheLastTenthOfTheBacklogToParkedTimers"),
                Mutant.of("a long key throws at level 5", "timers", "a caller's name stops the group")
                        .patch("core/apply/Evaluator.java", "state.rules().allowsAnyKey()", "meta.index() < 0")
                        .caughtByUnitTest(ANY_KEY),
                Mutant.of("a long key is accepted below level 5", "timers", "an old log replays to another state")
                        .patch("core/apply/Evaluator.java", "state.rules().allowsAnyKey()", "meta.index() > 0")
                        .caughtByUnitTest(ANY_KEY),
                Mutant.of("a first command does not wait for the level", "timers", "a long key stops a new group")
                        .patch("core/log/Leader.java", "(beforeFirstCommand || state", "(state")
                        .caughtByUnitTest("io.murmuration.core.log.VersionActivationTest#"
                                + "aNewGroupWithoutAVersionWaitsForItsLevel"));
    }

    static List<Mutant> redeployment() {
        return List.of(
                Mutant.of("stored timers are not checked", "timers", "a rollout looks healthy until a timer is due")
                        .patch("core/apply/leader/UnreadableValues.java", "timers.add(timer);", "")
                        .caughtByUnitTest(HELD + "theCheckOfStoredValuesFindsATimerLongBeforeItIsDue"),
                Mutant.of("a timer that is set aside is dropped", "timers", "a retry finds nothing")
                        .patch(
                                "core/apply/EntryApplier.java",
                                "timer != null && hold != null",
                                "timer != null && hold instanceof ManagedState.Parked")
                        .withJobs("UPGRADE")
                        .from(106)
                        .caughtBy("MANAGED_STATE", "TIMER_ONCE"),
                Mutant.of("an unreadable timer is not set aside", "timers", "the group stops when it is due")
                        .patch(
                                "core/apply/leader/Admission.java",
                                "if (unreadable != null) {",
                                "if (unreadable == \"\") {")
                        .caughtByUnitTest(HELD + "anUnreadableTimerIsSetAsideWithItsBytesAndFiresAfterARetry"),
                Mutant.of("a replica skips a firing that it cannot read", "timers", "replicas diverge")
                        .patch(
                                "core/apply/AppliedState.java",
                                "next.command() == null",
                                "next.command() == null || (next.timer() != null &&"
                                        + " io.murmuration.core.apply.leader.UnreadableValues.whyNot(next.timer(),"
                                        + " blueprint.machine(), blueprint.codec()) != null)")
                        .withJobs("UPGRADE")
                        .caughtBy("SAME_STATE", "MANAGED_STATE")
                        .from(27),
                Mutant.of("a retry must have the same layout", "idempotency keys", "a caller pays twice")
                        .patch("core/apply/KeyedOutcomes.java", "used.contents() != 0 &&", "used.index() < 0 &&")
                        .withJobs("UPGRADE")
                        .caughtBy("KEY_ONCE")
                        .from(6),
                Mutant.of("the size of replies decides what is applied", "sessions", "a reworded rejection diverges")
                        .patch("core/apply/AppliedState.java", "rules.forgetsSessionsBySize()", "true")
                        .withJobs("UPGRADE", "FEW_SESSIONS", "LOSS")
                        .from(109)
                        .caughtBy("SAME_STATE", "MANAGED_STATE"));
    }

    static List<Mutant> failedFolds() {
        String kept = "io.murmuration.testkit.replay.KeptWorkTest#";
        return List.of(
                Mutant.of("failed work is dropped at level 7", "effects", "a charge is never credited")
                        .patch(
                                "core/apply/leader/FailureCause.java",
                                "if (rules.keepsWork()) {",
                                "if (this != FOLD_THREW) {")
                        .withJobs("UPGRADE")
                        .caughtBy("TIMER_ONCE")
                        .from(11),
                Mutant.of("failed work leaves no timer", "effects", "a retry finds nothing")
                        .patch("core/apply/EntryApplier.java", "next.hold() == null ? null", "next.index() >= 0 ? null")
                        .withJobs("UPGRADE")
                        .caughtBy("MANAGED_STATE")
                        .from(13),
                Mutant.of("failed work is unbounded", "effects", "a throwing fold fills the heap")
                        .patch("core/apply/rows/TimerList.java", "bytes += bytes < 0 ? 0 : value.length;", "")
                        .caughtByUnitTest(kept + "theSizeOfWorkCountsTowardsTheBound"),
                Mutant.of("restored failed work is not counted", "effects", "each restart lets more of it accumulate")
                        .patch("core/apply/rows/TimerList.java", "bytes = sum[0];", "bytes = 0;")
                        .caughtByUnitTest(kept + "theSizeOfWorkFromASnapshotCountsTowardsTheBound"),
                Mutant.of("failed work is dropped without room", "timers", "a bad release loses timers")
                        .patch(
                                "core/apply/leader/Admission.java",
                                "log.\"), outcome)",
                                "log.\"), RefusalOutcome.DROPPED)")
                        .caughtByUnitTest(kept + "pastTheBoundTimersStayAndResultsAreDeliveredAgain"),
                Mutant.of("failed work awaits memory for ever", "timers", "a timer never fires after an election")
                        .patch("core/apply/leader/CauseProbes.java", ".forEach(this::add)", "")
                        .caughtByUnitTest(kept + "timersThatAwaitMemoryWriteLittleAndResumeUnderTheNextLeader"));
    }

    static List<Mutant> handlersAndOperators() {
        return List.of(
                Mutant.of("a handler's error ends no attempt", "effects", "failing effects hold up healthy keys")
                        .patch(
                                RUNNER,
                                "} catch (Throwable thrown) { return CompletableFuture.failedFuture(thrown);",
                                "} catch (Error error) { return new CompletableFuture<>();"
                                        + " } catch (Throwable thrown) {"
                                        + " return CompletableFuture.failedFuture(thrown);")
                        .caughtByUnitTest(ATTEMPTS + "anyErrorFailsTheAttemptAtOnce"),
                Mutant.of("a nested stage counts as done", "effects", "an effect is lost")
                        .patch("actor/driver/NestedStages.java", "await(inner, depth + 1);", "result.complete(inner);")
                        .withJobs("UNRELIABLE_RECEIVER")
                        .caughtBy("EFFECT_DELIVERED"),
                Mutant.of("a performed effect is given up", "effects", "a fold undoes what was done")
                        .patch(RUNNER, "&& !attempt.performed()", "")
                        .caughtByUnitTest(ATTEMPTS + "anEffectWhoseResultCannotBeLoggedIsNeverGivenUp"),
                Mutant.of("a session forgets an operator's change", "timers", "a duplicate discards a later timer")
                        .patch(
                                "core/apply/EntryApplier.java",
                                "state.sessions().remember(",
                                "if (SystemCommand.of(proposed.command()) == null) state.sessions().remember(")
                        .caughtByUnitTest(HELD + "anOperatorDiscardsATimerOnceAndCannotRetryOneThatIsNotSetAside"),
                Mutant.of("a discarded effect is still retried", "effects", "a receiver gets what an operator removed")
                        .patch("core/apply/leader/Deliveries.java", "retries.remove(head);", "")
                        .caughtByUnitTest(HELD + "anEffectThatIsDiscardedDuringItsBackoffIsNotRetried"),
                Mutant.of("ages follow the wall clock", "effects", "a stuck effect looks new")
                        .patch(
                                "core/model/ManagedState.java",
                                "elapsedMillis == UNKNOWN ?",
                                "elapsedMillis >= UNKNOWN ?")
                        .caughtByUnitTest(HELD + "anEffectsAgeIgnoresJumpsOfTheWallClock"));
    }
}
