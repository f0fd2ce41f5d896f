package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that keep a healthy majority from serving its callers. */
final class AvailabilityMutants {
    private static final String SOURCE = "availability";
    private static final String COORDINATOR = "core/election/TransferCoordinator.java";
    private static final String CORE = "io.murmuration.core.";
    private static final String DOWNLOADS = CORE + "snapshot.SlowDownloadTest#";
    private static final String GIVES_WAY =
            CORE + "election.TransferCoordinatorTest#leaderThatIsCutFromTwoVotersAndWaitsForAThirdGivesWayOnce";

    private AvailabilityMutants() {}

    static List<Mutant> lastingFaults() {
        return List.of(
                Mutant.of("no way around a cut link", SOURCE, "callers at its ends fail while it lasts")
                        .patch("core/client/RouteFinder.java", "if (!found.relays().isEmpty()) {", "if (false) {")
                        .withShards("LASTING_FAULTS")
                        .caughtBy("AVAILABLE"),
                Mutant.of("catch-up floods its link", SOURCE, "a slow link carries the same entries many times")
                        .patch(
                                "core/log/Replication.java",
                                "progress.timedOut();",
                                "progress.probeFrom(progress.match() + 1);")
                        .withFaults("LASTING_FAULTS")
                        .caughtBy("CATCH_UP_WASTE"),
                Mutant.of("cut leader never gives way", SOURCE, "it waits for a slow voter, beside a healthy majority")
                        .patch(COORDINATOR, "winner = winner == null ? bridge(heard) : winner;", "")
                        .caughtByUnitTest(GIVES_WAY),
                Mutant.of("leaders give way in turns", SOURCE, "with two voters down, a catch-up restarts for ever")
                        .patch(COORDINATOR, "state.bridgedAt = commit;", "")
                        .caughtByUnitTest(GIVES_WAY),
                Mutant.of("retries flood their link", SOURCE, "each timeout queues a whole window of commands again")
                        .patch("core/client/SendWindow.java", "timedOut = true;", "")
                        .caughtByUnitTest(
                                CORE + "client.CommandTrackerTest#resendsOneMessageAfterATimeoutAndTheRestAfterAReply"),
                Mutant.of("failed download keeps its room", SOURCE, "the next one waits until its snapshot is gone too")
                        .patch("core/snapshot/SnapshotReceiver.java", "current.gone();", "")
                        .caughtByUnitTest(DOWNLOADS + "downloadsOfSnapshotsThatAreGoneLeaveTheLinkFree"),
                Mutant.of("probe holds no snapshot", SOURCE, "frequent snapshots keep a download from starting")
                        .patch("core/snapshot/SnapshotSender.java", "waiting.isEmpty() && mayLoad(now)", "false")
                        .caughtByUnitTest(DOWNLOADS + "aSnapshotIsServedFromTheFirstProbeOn"),
                Mutant.of("every offer is outdated", SOURCE, "a distant follower never starts its download")
                        .patch("core/snapshot/Snapshots.java", "sender.replaced(newest);", "")
                        .caughtByUnitTest(
                                DOWNLOADS + "aDownloadStartsAlthoughSnapshotsFollowEachOtherWithinARoundTrip"),
                Mutant.of("walks back to the base", SOURCE, "a short log costs one round trip for each retained entry")
                        .patch(
                                "core/log/ConflictHint.java",
                                "if (end < rejected",
                                "if (hint.index() >= base && end < rejected")
                        .caughtByUnitTest(CORE + "log.ConflictHintTest#goesToTheBaseAtOnceIfAShortLogEndsBeforeIt"));
    }

    static List<Mutant> plannedWork() {
        return List.of(
                Mutant.of("leads before it has replayed", SOURCE, "callers wait for the new leader's replay")
                        .patch("core/election/SuccessorRule.java", "status.isFit() && ", "")
                        .withFaults("PLANNED_WORK", "PRIORITIES")
                        .caughtBy("NO_PLANNED_OUTAGE")
                        .from(63),
                Mutant.of("ok to stop during a catch-up", SOURCE, "the majority depends on a voter that is far behind")
                        .patch(
                                "actor/status/StopRule.java",
                                "|| replica.applied() < survey.mustHaveApplied().getOrDefault(replica.id(), 0L)",
                                "")
                        .withFaults("PLANNED_WORK")
                        .caughtBy("NO_PLANNED_OUTAGE")
                        .from(4),
                Mutant.of("overdue query stays with followers", SOURCE, "it waits for each one that is catching up")
                        .patch("core/client/Client.java", "queries.sendOverdueTo(leader, now);", "")
                        .caughtByUnitTest(CORE + "client.QueryTrackerTest#overdueQueryGoesToTheLeaderOnce"),
                Mutant.of("running query sent on", SOURCE, "one endless query occupies every member")
                        .patch("core/client/QueryTracker.java", "running.runsOn = from;", "")
                        .caughtByUnitTest(
                                CORE + "client.QueryTrackerTest#aRunningQueryGoesToNoOtherMemberUntilItsReportsStop"),
                Mutant.of("type that occupies a quorum runs", SOURCE, "one bug occupies the last member too")
                        .patch(
                                "core/apply/leader/OccupiedMembers.java",
                                "? nodes : List.of()",
                                "? List.of() : List.of()")
                        .caughtByUnitTest("io.murmuration.testkit.sim.scenario.UnfinishedFoldsTest"
                                + "#aTypeOfCommandIsRefusedOnlyWhileItOccupiesAQuorum"),
                Mutant.of("all new voters still replay", SOURCE, "a shard's only replica moves too early")
                        .patch("core/log/MembershipCoordinator.java", "&& !replaying.containsAll(target.voters())", "")
                        .caughtByUnitTest(CORE + "log.LogChangeTest#replacesAllVotersOnlyWhenANewOneHasAppliedTheLog"),
                Mutant.of("removed replica awaits its folds", SOURCE, "its node's callers wait at the end of a move")
                        .patch(
                                "actor/driver/LogDriver.java",
                                "if (core.members().whyOutside() != null) {",
                                "if (false) {")
                        .caughtByUnitTest(
                                CORE + "log.RemovedNodeStopTest#onlyARemovedNodeStopsWithoutWaitingForItsMachine"),
                Mutant.of("named target need not have replayed", SOURCE, "a shard's leadership moves too early")
                        .patch(COORDINATOR, "voter -> isCaughtUp(voter, now)", "voter -> true")
                        .caughtByUnitTest(CORE + "election.TransferCoordinatorTest#"
                                + "namedTargetIsChosenOnlyWhenItHasReplayedItsLog"),
                Mutant.of("leads while its other groups catch up", SOURCE, "that group's commands are refused")
                        .patch("core/model/time/CatchUps.java", "until != null && ", "false && ")
                        .caughtByUnitTest("io.murmuration.testkit.sim.shards.ReturningNodeTest"
                                + "#leadsNoShardUntilItHasCaughtUpInAll"),
                Mutant.of("starting node is declined", SOURCE, "a node cannot ask for the leadership after its start")
                        .patch("core/log/LeadershipTransfer.java", "each.node().equals(wanted)", "false")
                        .caughtByUnitTest(CORE + "log.LogTransferTest#"
                                + "transferWaitsForASilentTargetOnlyIfThatHasAskedItself"),
                Mutant.of("unused group counts as new", SOURCE, "its first command waits during an upgrade")
                        .patch("core/log/Leader.java", "&& isYoung(state, at.millis())", "")
                        .caughtByUnitTest(CORE + "log.FeatureActivationTest#"
                                + "theFirstCommandOfAnOldGroupDoesNotWaitForAnActivation"),
                Mutant.of("upgrade holds commands back", SOURCE, "a new leader waits for a stopped node's level")
                        .patch("core/log/Leader.java", "= active < FeatureLevel.MANAGED_STATE", "= true")
                        .caughtByUnitTest(CORE + "log.FeatureActivationTest#"
                                + "aRollingUpgradeHoldsBackNoCommandThatTheActiveLevelAllows"));
    }
}
