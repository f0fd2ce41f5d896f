package io.murmuration.testkit.mutants;

import java.util.List;

/** Planted bugs in the memory budget of a node. */
final class MemoryMutants {

    private static final String SOURCE = "memory budget";
    private static final String MEMORY = "actor/driver/MachineMemory.java";
    private static final String TESTS = "io.murmuration.testkit.sim.node.";
    private static final String SCARCE = TESTS + "ScarceMemoryTest#";

    private MemoryMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("budget evicts no replies", SOURCE, "large replies exhaust the heap")
                        .patch(MEMORY, "replies.share() / 4 * 3", "Long.MAX_VALUE")
                        .caughtByUnitTest(SCARCE + "aCommandWhoseReplyIsEvictedIsNotAppliedAgain"),
                Mutant.of("budget evicts replies at an old level", SOURCE, "replicas with different heaps diverge")
                        .patch(
                                "core/apply/AppliedState.java",
                                "public void evictReplies(long bytesMax) {",
                                "public void evictReplies(long bytesMax) { sessions.evictReplies(bytesMax);")
                        .caughtByUnitTest(SCARCE + "repliesStayWhileTheirSizeDecidesWhichCommandsAreApplied"),
                Mutant.of("budget stops a small replica", SOURCE, "one large group stops its neighbours")
                        .patch(MEMORY, "&& data.bytes() >= pool.share()", "")
                        .caughtByUnitTest(SCARCE + "aReplicaExceedsTheBudgetUntilTheHeapIsFullAndThenStopsAlone"),
                Mutant.of("dry runs outlast a shortage of memory", SOURCE, "a plain state stays slow until a restart")
                        .patch(MEMORY, "required != shortOfMemory", "required && !shortOfMemory")
                        .caughtByUnitTest(SCARCE + "aMachineWithoutDryRunsHasThemOnlyWhileTheDataIsAtItsLimit"),
                Mutant.of("dry runs outlast a shortage of disk", SOURCE, "a plain state stays slow until a restart")
                        .patch(
                                "core/log/PendingDryRun.java",
                                "if (begun) {",
                                "if (begun) { state.requireDryRuns(true);")
                        .caughtByUnitTest("io.murmuration.testkit.sim.random.FullVolumeTest"
                                + "#theDryRunsOfAPlainStateEndWithEachShortage"),
                Mutant.of("budget ignores a result's actions", SOURCE, "folds that emit much exhaust the heap")
                        .patch("core/apply/leader/SpeculativeState.java", "copy.evaluator().meterWith(meter);", "")
                        .caughtByUnitTest(TESTS + "LargeActionsTest#aTimerWaitsForRoom"),
                Mutant.of("budget ignores deliveries", SOURCE, "attempts of large effects exhaust the heap")
                        .patch("core/apply/leader/Deliveries.java", "head.hold(head.bytes);", "")
                        .caughtByUnitTest("io.murmuration.core.apply.LeaderTasksTest"
                                + "#largeEffectsAndTheirResultsAreLimitedInBytes"),
                Mutant.of("budget refuses deletions", SOURCE, "a full node can never free its memory")
                        .patch("core/apply/leader/GrowthCheck.java", "&& growth > 0 ?", "&& growth != 0 ?")
                        .caughtByUnitTest("io.murmuration.core.apply.LeaderTasksTest"
                                + "#withoutMemoryOnlyCommandsThatAddDataAreRefused"),
                Mutant.of("budget leaves an idle group's keys", SOURCE, "they block other groups for ever")
                        .patch("core/apply/leader/KeyPressure.java", "return SWEEP;", "return List.of();")
                        .caughtByUnitTest(TESTS + "KeyPressureTest#anIdleGroupFreesItsReplies"),
                Mutant.of("budget ignored after a recovery", SOURCE, "the replay exhausts the heap")
                        .patch("core/apply/Succession.java", "release(state);", "")
                        .caughtByUnitTest(TESTS + "TableOnDiskTest#theReplayOfARecoveredGroupWritesItsChanges"),
                Mutant.of("budget keeps counting a stopped replica", SOURCE, "restarts use up the budget")
                        .patch(MEMORY, "replies.leave();", "")
                        .withFaults("SCARCE_MEMORY", "ACTOR_FAILURE")
                        .caughtBy("MEMORY_BOUNDED"));
    }
}
