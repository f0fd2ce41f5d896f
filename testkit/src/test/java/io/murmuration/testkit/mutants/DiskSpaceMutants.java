package io.murmuration.testkit.mutants;

import java.util.List;

/** Planted bugs in the handling of a volume that fills up. */
final class DiskSpaceMutants {
    private static final String SOURCE = "disk reserve";
    private static final String TESTS = "io.murmuration.testkit.";
    private static final String VOLUME = TESTS + "sim.random.FullVolumeTest#";

    private DiskSpaceMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("disk reserve refuses nothing", SOURCE, "the volumes fill up, and deletions fail")
                        .patch("core/apply/leader/DiskCheck.java", "return shortage.limitsGrowth();", "return false;")
                        .caughtByUnitTest(VOLUME + "growthIsRefusedInTimeAndResumesAfterDeletions"),
                Mutant.of("disk reserve refuses deletions with timers", SOURCE, "a full group cannot free space")
                        .patch("core/apply/leader/DiskCheck.java", "values < 0 ||", "")
                        .caughtByUnitTest(
                                TESTS + "replay.DiskRefusalsTest#deletionsAlwaysPassWithTheirKeysEventsAndEffects"),
                Mutant.of("disk reserve admits overwrites", SOURCE, "old versions fill the volume")
                        .patch("core/apply/leader/DiskCheck.java", "|| writtenBytes(change) > 0", "")
                        .caughtByUnitTest(
                                TESTS + "replay.DiskRefusalsTest#overwritesAreRefusedOrWaitWhileTheReserveIsExhausted"),
                Mutant.of("disk reserve ignores the data", SOURCE, "no snapshot fits")
                        .patch("actor/disk/DiskSpace.java", "needed + 2 * margin", "2 * margin")
                        .caughtByUnitTest(VOLUME + "growthIsRefusedInTimeAndResumesAfterDeletions"),
                Mutant.of("disk reserve leaves the logs their size", SOURCE, "refused commands take the reserve")
                        .patch("actor/disk/DiskSpace.java", "return logBytesMax;", "return Long.MAX_VALUE;")
                        .caughtByUnitTest(VOLUME + "growthIsRefusedInTimeAndResumesAfterDeletions"),
                Mutant.of(
                                "disk reserve exempts a state without a snapshot",
                                SOURCE,
                                "a plain state grows on a full volume")
                        .patch("actor/driver/LogDriver.java", "core.snapshotBytes() + growth", "core.snapshotBytes()")
                        .caughtByUnitTest(VOLUME + "aPlainStateWithoutASnapshotMayOnlyShrinkOnAFullVolume"),
                Mutant.of("disk reserve goes by the log alone", SOURCE, "a plain state outgrows the volume")
                        .patch("actor/driver/LogDriver.java", "Math.max(logged, growth)", "logged")
                        .caughtByUnitTest(VOLUME + "aPlainStateThatOutgrowsItsLogCountsTowardTheReserve"),
                Mutant.of("disk reserve keeps followers to their limit", SOURCE, "no deletion commits")
                        .patch("core/log/LogLimits.java", "|| added < overdraftBytes", "")
                        .caughtByUnitTest(VOLUME + "deletionsPassAFullLogUntilTheSnapshotFits"),
                Mutant.of("disk reserve keeps the leader to its limit", SOURCE, "deletions are refused")
                        .patch("core/log/Leader.java", "&& !disks.overdraws(added, now)", "")
                        .caughtByUnitTest(VOLUME + "deletionsPassAFullLogUntilTheSnapshotFits"),
                Mutant.of("disk reserve takes no snapshot", SOURCE, "deleted data keeps its space")
                        .patch("core/log/DiskPressure.java", "state.emit(new Effect.TakeSnapshot());", "")
                        .caughtByUnitTest(VOLUME + "oneDeletionInAnIdleGroupFreesItsSpace"),
                Mutant.of("disk reserve is announced late", SOURCE, "a majority of followers fills up")
                        .patch("core/log/ReplicatedLog.java", "follower.announcementChanged(now);", "")
                        .caughtByUnitTest(VOLUME + "theGroupGrowsWhileAQuorumOfRunningVotersHasRoom"),
                Mutant.of("disk reserve counts a stopped voter", SOURCE, "the last quorum fills up")
                        .patch("core/log/DiskQuorum.java", "(allCount || runs.test(peer))", "true")
                        .caughtByUnitTest(VOLUME + "theGroupGrowsWhileAQuorumOfRunningVotersHasRoom"),
                Mutant.of("disk reserve keeps a full leader", SOURCE, "the group stops with its leader")
                        .patch("core/election/TransferCoordinator.java", "yielding.contains(state.self)", "false")
                        .caughtByUnitTest(VOLUME + "aFullLeaderGivesWayBeforeItFailsAndLaterCatchesUp"),
                Mutant.of("disk reserve has no back-off", SOURCE, "the leadership never settles")
                        .patch(
                                "core/election/TransferCoordinator.java",
                                " && (state.pause == 0 || now - state.pausedAt >= state.pause)",
                                "")
                        .caughtByUnitTest(VOLUME + "leadersThatAreExhaustedInTurnGiveWayEverMoreRarely"),
                Mutant.of("disk reserve repeats a futile refill", SOURCE, "the node is exhausted again and again")
                        .patch("actor/driver/SnapshotsDriver.java", "mayDownload(m.offer())", "true")
                        .caughtByUnitTest(VOLUME + "aRefillThatDoesNotFitLeavesRoomForTheJournal"),
                Mutant.of("disk reserve is taken by a refill", SOURCE, "all groups of the node stop")
                        .patch("actor/driver/SnapshotsDriver.java", "isFilledBy(effect.end())", "isFilledBy(0)")
                        .caughtByUnitTest(VOLUME + "aRefillThatDoesNotFitLeavesRoomForTheJournal"),
                Mutant.of("disk reserve is taken by a new replica", SOURCE, "replacing a dead node stops all writes")
                        .patch("actor/driver/SnapshotsDriver.java", "host.isPlaced() && !votes", "false")
                        .caughtByUnitTest(
                                TESTS + "sim.flow.NewReplicaTest#aNewReplicaWaitsForSpaceInsteadOfTakingTheReserve"));
    }
}
