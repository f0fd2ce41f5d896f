package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the simulator and its checkers, which make a correct run fail or a faulty one pass. */
final class SimulatorMutants {
    private SimulatorMutants() {}

    static List<Mutant> wrongVerdicts() {
        return List.of(
                Mutant.of("last calls precede a stop", "simulator", "a correct unknown outcome fails the run")
                        .patch("testkit/sim/random/RecoveryChecker.java", "&& !node.isAboutToStop()", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.random.CheckersTest"
                                + "#lastCallsWaitForAStopThatBeganDuringTheFaults"),
                Mutant.of("retirement bound omits fsyncs", "simulator", "no election on slow disks can meet it")
                        .patch("testkit/sim/check/LeadershipChecker.java", "+ ELECTION_SYNCS * subject.syncDelay()", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.random.CheckersTest"
                                + "#retirementMayTakeATimeoutAndThreeSyncsButNoLonger"),
                Mutant.of(
                                "fork check ignores restarts",
                                "simulator",
                                "a commit record is attributed to the wrong entry")
                        .patch(
                                "testkit/sim/check/ForkChecker.java",
                                "index -> index > recovered.commit()",
                                "index -> false")
                        .caughtByUnitTest("io.murmuration.testkit.sim.random.CheckersTest"
                                + "#commitRecordDoesNotCoverAnEntryThatOnlyThePreviousProcessApplied"),
                Mutant.of("a new leader gets no grace", "simulator", "its limit for keys fails the idle check")
                        .patch("testkit/sim/random/IdleGroupChecker.java", "checker.term(any()) > term", "false")
                        .caughtByUnitTest("io.murmuration.testkit.sim.random.IdleGroupCheckerTest"
                                + "#aFewNewLeadersMayEachLogALimitForKeys"),
                Mutant.of("the idle check allows any leaders", "simulator", "endless elections pass")
                        .patch("testkit/sim/random/IdleGroupChecker.java", "++newLeaders > NEW_LEADERS_MAX", "false")
                        .caughtByUnitTest(
                                "io.murmuration.testkit.sim.random.IdleGroupCheckerTest#endlessElectionsFailTheCheck"),
                Mutant.of("snapshot read twice", "simulator", "a fault between the two reads fails the run")
                        .patch(
                                "testkit/sim/node/SimReplicaActors.java",
                                "Objects.requireNonNull(newestBytes)",
                                "node.disk().snapshots().get(newest.last().index())")
                        .caughtByUnitTest("io.murmuration.testkit.sim.scenario.SimulatedReplicaTest"
                                + "#startsFromASnapshotThatIsCorruptedAfterItWasRead"));
    }
}
