package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in holding timers, effects and projections for an operator. */
final class HoldMutants {
    private static final String TASKS = "core/apply/leader/LeaderTasks.java";
    private static final String RULES = "io.murmuration.core.apply.HoldTest#";
    private static final String ENTITIES = "io.murmuration.testkit.sim.node.HeldEntitiesTest#";

    private static final String CHANGE = "data/HoldChange.java";
    private static final String RUNNERS = "io.murmuration.actor.feed.ProjectionRulesTest#";

    private HoldMutants() {}

    static List<Mutant> all() {
        return Stream.of(ofLeaders(), ofStoredHolds()).flatMap(List::stream).toList();
    }

    private static List<Mutant> ofStoredHolds() {
        return List.of(
                Mutant.of("a leader ignores the stored hold", "hold", "held work runs")
                        .patch(TASKS, "|| state.managed().hold.kinds().contains(kind)", "")
                        .withJobs("HOLD")
                        .caughtBy("WORK_HELD"),
                Mutant.of("a new leader of a shard ignores the stored hold", "hold", "held work runs")
                        .patch(
                                TASKS,
                                "|| state.managed().hold.kinds().contains(kind)",
                                "|| (state.managed().hold.kinds().contains(kind)"
                                        + " && (answered != 0 || state.managed().hold.unanswered() != 0))")
                        .withShardedEntities("HOLD", "HAND_OVER", "CRASH")
                        .caughtBy("WORK_HELD"),
                Mutant.of("a snapshot omits the hold", "hold", "held work runs after a restart")
                        .patch("core/apply/ManagedTables.java", "new StoredHold(state.held())", "new StoredHold(0)")
                        .withJobs("HOLD", "CRASH")
                        .caughtBy("MANAGED_STATE", "WORK_HELD"),
                Mutant.of("a release of late timers never ends", "hold", "a later wrong clock fires a year's timers")
                        .patch("core/apply/AppliedState.java", "managed.endLateRelease(next.time().clockMillis());", "")
                        .caughtByUnitTest("io.murmuration.core.apply.ClockTimersTest"
                                + "#aReleaseFiresTheLateTimersButDoesNotExcuseALaterJump"),
                Mutant.of("a hold is confirmed before the leader has reported", "hold", "a timer fires after it")
                        .patch(CHANGE, "report == null || (awaitsEffects &&", "report != null && (awaitsEffects &&")
                        .withJobs("HOLD", "SLOW_MAILBOX", "HUNG_FOLD")
                        .caughtBy("WORK_HELD"),
                Mutant.of(
                                "a hold is confirmed while attempts run",
                                "hold",
                                "their results are missing from the archive")
                        .patch(TASKS, "deliveries.unsettled()", "List.of()")
                        .withJobs("HOLD", "UNRELIABLE_RECEIVER")
                        .caughtBy("WORK_HELD"),
                Mutant.of("an attempt that fails during a hold is retried", "hold", "a held effect is delivered")
                        .patch(
                                "core/apply/leader/Deliveries.java",
                                "if (head.held) { forget(head); } else if (!keepsFailing",
                                "if (!keepsFailing")
                        .caughtByUnitTest(RULES + "aHoldLetsRunningAttemptsEndAndReportsThemUntilThen"),
                Mutant.of("a release forgets the held effects", "hold", "they are never delivered")
                        .patch("core/apply/leader/Deliveries.java", "window.scanAll(now, this::found);", "")
                        .withJobs("HOLD")
                        .caughtBy("EFFECT_DELIVERED"),
                Mutant.of("ticks overtake one that still parks its timer", "hold", "timers fire out of order")
                        .patch(TASKS, "(parks && (ticks.isOutstanding() || clock.isOutstanding()))", "false")
                        .caughtByUnitTest(RULES + "aTimerThatIsParkedAfterTheReleaseIsNotOvertaken"),
                Mutant.of("a hold does not wait for projections", "hold", "one writes after it")
                        .patch(CHANGE, "work.contains(HeldWork.PROJECTIONS)", "false")
                        .withFaults(SimulatorTrial.FEED + "HOLD")
                        .caughtBy("WORK_HELD"),
                Mutant.of("a projection writes without a lease", "hold", "one that is cut off writes after the hold")
                        .patch("actor/feed/ProjectionWorker.java", "runner.hasLease()", "true")
                        .caughtByUnitTest(RUNNERS + "anOwnerThatHasNotReadItsRecordLatelyStartsNoWrite"));
    }

    private static List<Mutant> ofLeaders() {
        return List.of(
                Mutant.of("held timers are never released", "timers", "a timer never fires")
                        .patch("core/apply/leader/ResumeSchedule.java", "!holds && hasHeld() ? released() :", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.scenario.RollingReleaseOfHoldTest"
                                + "#workRunsOnceAndOnlyUnderALeaderWithoutTheHold"),
                Mutant.of("ticks do not wait for released timers", "timers", "timers fire out of order")
                        .patch(TASKS, "!(parks || resumes.hasHeld())", "!parks")
                        .caughtByUnitTest(ENTITIES + "aLaterTimerFiresAfterSeveralWavesOfReleasedOnes"),
                Mutant.of("a hold lets parked timers resume", "timers", "a held timer fires")
                        .patch("core/apply/leader/TimerHold.java", "|| payload instanceof Payload.Resume ?", "?")
                        .caughtByUnitTest(RULES + "parkedAndRetriedTimersAreHeldToo"),
                Mutant.of("a hold parks the framework's timers", "timers", "deleted rows stay, and a purge hangs")
                        .patch("core/apply/leader/TimerHold.java", "return ofFramework ?", "return false ?")
                        .caughtByUnitTest(ENTITIES + "rowsAreSweptBehindHeldTimers"),
                Mutant.of("a hold forgets the effects from before it", "effects", "a held effect is delivered")
                        .patch(
                                "core/apply/leader/Deliveries.java",
                                "if (isHeld(first))",
                                "if (!scanned && isHeld(first))")
                        .caughtByUnitTest(RULES + "noEffectIsAttemptedAndAFullBacklogRefusesOnlyWhatEmits"));
    }
}
