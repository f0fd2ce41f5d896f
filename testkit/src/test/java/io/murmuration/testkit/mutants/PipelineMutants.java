package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in sending a message before earlier ones are answered. */
final class PipelineMutants {
    private static final String TESTS = "io.murmuration.core.model.time.PipelineTest#";

    private PipelineMutants() {}

    static List<Mutant> pipelining() {
        return List.of(
                Mutant.of("load taken for distance", "pipelining", "a busy group sends small batches")
                        .patch("core/model/time/RoundTrips.java", " && queueing() <= base()", "")
                        .caughtByUnitTest(TESTS + "admitsOneBatchAtATimeUnderLoad"),
                Mutant.of("window closes on a full link", "pipelining", "catch-up leaves a distant link idle")
                        .patch("core/log/Progress.java", "trips.hasDistance() &&", "trips.isDistant() &&")
                        .caughtByUnitTest("io.murmuration.testkit.sim.SteadyClusterTest#"
                                + "aFollowerThatCatchesUpKeepsASaturatedLinkBusy"),
                Mutant.of("pipelining to a silent peer", "pipelining", "more commands get an unknown outcome")
                        .patch("core/model/time/Pipeline.java", "&& now - oldest.at() <= 2 * trips.base()", "")
                        .caughtByUnitTest(TESTS + "admitsNothingWhileAnAnswerIsOverdue"),
                Mutant.of("one reply confirms all rounds in flight", "thesis 6.4", "a deposed leader serves reads")
                        .patch(
                                "core/election/Leadership.java",
                                "rounds.answered(round, now);",
                                "int open = rounds.size(); rounds.answered(round, now);"
                                        + " round = rounds.size() < open ? this.round : round;")
                        .caughtByUnitTest("io.murmuration.core.election.ReadIndexQueueTest#"
                                + "eachPipelinedReadWaitsForItsOwnRound"),
                Mutant.of("one answer confirms all of a node's reads", "thesis 6.4", "a read misses a committed write")
                        .patch(
                                "core/client/ReadTracker.java",
                                "read.firstRound > ready.id()",
                                "read.firstRound > nextRound")
                        .withFaults("DISTANCE")
                        .caughtBy("REAL_TIME"),
                Mutant.of("early chunk discarded", "snapshot transfer", "each reordered chunk costs a timeout")
                        .patch("core/snapshot/SnapshotDownload.java", "ahead < WINDOW_MAX * chunkBytes", "ahead < 0")
                        .caughtByUnitTest(
                                "io.murmuration.core.snapshot.SnapshotsTest#ignoresLateDoubledAndForeignChunks"));
    }
}
