package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in holding timers and effects for an operator. */
final class HoldMutants {
    private static final String TASKS = "core/apply/leader/LeaderTasks.java";
    private static final String RULES = "io.murmuration.core.apply.HoldTest#";
    private static final String ENTITIES = "io.murmuration.testkit.sim.node.HeldEntitiesTest#";

    private HoldMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("held timers are never released", "timers", "a timer never fires")
                        .patch("core/apply/leader/ResumeSchedule.java", "!holds && hasHeld() ? released() :", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.scenario.RollingReleaseOfHoldTest"
                                + "#workRunsOnceAndOnlyUnderALeaderWithoutTheHold"),
                Mutant.of("ticks do not wait for released timers", "timers", "timers fire out of order")
                        .patch(TASKS, "parks || resumes.hasHeld()", "parks")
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
