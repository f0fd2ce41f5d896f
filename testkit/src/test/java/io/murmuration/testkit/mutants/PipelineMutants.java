package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in sending a message before earlier ones are answered. */
final class PipelineMutants {
    private static final String TESTS = "io.murmuration.core.model.flow.PipelineTest#";
    private static final String CATCH_UP = "io.murmuration.core.log.LogCatchUpTest#";

    private PipelineMutants() {}

    static List<Mutant> pipelining() {
        return List.of(
                Mutant.of("load taken for distance", "pipelining", "a busy group sends small batches")
                        .patch("core/model/flow/RoundTrips.java", " && queueing() <= base()", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.SteadyClusterTest#"
                                + "distantReadsShareRoundsOnceMessagesQueueForTheProcessor"),
                Mutant.of("window closes on a full link", "pipelining", "catch-up leaves a distant link idle")
                        .patch("core/log/Progress.java", "trips.hasDistance() &&", "trips.isDistant() &&")
                        .caughtByUnitTest("io.murmuration.testkit.sim.SteadyClusterTest#"
                                + "aFollowerThatCatchesUpKeepsASaturatedLinkBusy"),
                Mutant.of("pipelining to a silent peer", "pipelining", "more commands get an unknown outcome")
                        .patch("core/model/flow/Pipeline.java", "&& now - oldest.at() <= 2 * trips.base()", "")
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
                Mutant.of("timeout taken for loss", "catch-up", "queued entries are sent again")
                        .patch(
                                "core/log/Replication.java",
                                "progress.timedOut();",
                                "progress.probeFrom(progress.match() + 1);")
                        .caughtByUnitTest(CATCH_UP + "anEntryThatWaitsForTheDiskIsSentOnce"),
                Mutant.of("lagging follower not paced", "catch-up", "heartbeats wait behind entries")
                        .patch("core/log/Replication.java", "if (lags(progress)) {", "if (false) {")
                        .caughtByUnitTest(CATCH_UP + "loadBeyondTheBandwidthDelaysNeitherCommitsNorHeartbeats"),
                Mutant.of("blocked link not probed", "catch-up", "a stopped replica stalls other groups")
                        .patch("core/log/CatchUpPacer.java", "&& link.isNext(this, now)", "&& false")
                        .caughtByUnitTest(CATCH_UP + "aReplicaThatStopsDoesNotKeepTheWindowFromOtherGroups"),
                Mutant.of("slow peer taken for a narrow link", "catch-up", "a restarted node never catches up")
                        .patch("core/model/flow/LinkWindow.java", "measures ? Phase.DRAINING", "false ? Phase.DRAINING")
                        .caughtByUnitTest(CATCH_UP + "theQueueOfASlowFollowerShrinksWhenTheBandwidthFalls"),
                Mutant.of("earlier probe taken for loss", "catch-up", "queued chunks are sent again")
                        .patch("core/snapshot/ChunkRequests.java", "request.probesBefore < number", "true")
                        .caughtByUnitTest("io.murmuration.core.snapshot.SlowDownloadTest#"
                                + "anOlderHolderIsAskedOnceForEachWholeChunk"),
                Mutant.of("second snapshot fetched at once", "catch-up", "the state is downloaded twice")
                        .patch("core/log/Follower.java", "commitAtOffer = commit;", "")
                        .caughtByUnitTest("io.murmuration.core.log.LogSnapshotTest#"
                                + "followerWaitsForEntriesBeforeItFetchesASecondSnapshot"),
                Mutant.of("early chunk discarded", "snapshot transfer", "each reordered chunk costs a timeout")
                        .patch("core/snapshot/SnapshotDownload.java", "|| ahead == 0", "&& ahead == 0")
                        .caughtByUnitTest(
                                "io.murmuration.core.snapshot.SnapshotsTest#ignoresLateDoubledAndForeignChunks"));
    }
}
