package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in stall detection, priorities, graceful shutdown and leases. Each runs with only the faults that expose it. */
final class StallMutants {
    private static final String DETECTOR = "core/election/StallDetector.java";
    private static final String TRANSFER = "core/election/TransferCoordinator.java";

    private static final String FULL_LOG = "io.murmuration.testkit.sim.flow.FailingSnapshotsTest#";
    private static final String FIT = "io.murmuration.core.election.FitToLeadTest#";
    private static final String SLOW = "io.murmuration.testkit.sim.load.SlowLeaderTest#";
    private static final String STARVED = "io.murmuration.actor.driver.StarvedElectionTest#";

    private StallMutants() {}

    static List<Mutant> resigning() {
        return List.of(
                Mutant.of("full log keeps its leader", "stalls", "one node's failing snapshots stop all commands")
                        .patch("core/log/Leader.java", "futileAsks >= FUTILE_ASKS_MAX", "futileAsks < 0")
                        .caughtByUnitTest(FULL_LOG + "aLeaderWhoseLogStaysFullGivesWay"),
                Mutant.of("full logs pass the leadership on", "stalls", "the leadership never settles")
                        .patch(TRANSFER, "state.markUnfit(state, \"its log stayed full\", now);", "")
                        .caughtByUnitTest(FULL_LOG + "leadersWhoseLogsAreAllFullGiveWayRarely"),
                Mutant.of("full log waits for a fit voter", "stalls", "all commands fail while the others are unfit")
                        .patch(TRANSFER, "Peer to = pauses", "Peer to = true")
                        .caughtByUnitTest(FIT + "aLeaderWhoseLogStaysFullKeepsTryingAnUnfitVoterThatCouldServe"),
                Mutant.of("full logs try unfit voters without a pause", "stalls", "the leadership never settles")
                        .patch(TRANSFER, "Peer to = pauses", "Peer to = false")
                        .caughtByUnitTest(
                                FIT + "anUnfitVoterThatKeepsReturningTheLeadershipToAFullLogGetsItEverMoreRarely"),
                Mutant.of("leader without a state waits for a stall", "stalls", "no caller is answered for 4 T")
                        .patch(TRANSFER, "return !state.machineHasState", "return false")
                        .caughtByUnitTest(FIT + "aLeaderWithoutAStateGivesWayAtOnceToAVoterThatCouldServe"),
                Mutant.of("costly folds keep their leader", "stalls", "one slow node refuses most commands")
                        .patch(TRANSFER, "trySuccessor(slow, now);", "")
                        .caughtByUnitTest(SLOW + "aLeaderThatHasAlwaysBeenSlowGivesWay"),
                Mutant.of("costly work passes the leadership on", "stalls", "the leadership never settles")
                        .patch("core/election/SuccessorTrial.java", "if (holds(futileUntil, now)) {", "if (false) {")
                        .caughtByUnitTest(SLOW + "workThatIsSlowEverywhereMakesEachNodeGiveWayAtMostOnce"),
                Mutant.of("all shards of a node make trials at once", "stalls", "an overload leaves one node to lead")
                        .patch("core/model/time/Fitness.java", "now - triedAt >= pause", "true")
                        .caughtByUnitTest(
                                "io.murmuration.testkit.sim.flow.OverloadedShardsTest#theLeadershipsStaySpread"),
                Mutant.of("latency outweighs a priority", "stalls", "a distant preferred leader keeps giving way")
                        .patch(TRANSFER, "voter.said().priority() >= priorityMin", "true")
                        .caughtByUnitTest(SLOW + "aDistantLeaderGivesWayUnlessItIsPreferred"),
                Mutant.of("any gain in latency blames a leader", "stalls", "a healthy node is unfit")
                        .patch("core/log/SlowAnswers.java", "waitMin < unit / 10", "true")
                        .caughtByUnitTest(SLOW + "aLeaderIsNotBlamedForASlightlyLongerLatency"),
                Mutant.of("a peak counts as a slow node", "stalls", "a short overload moves the leadership")
                        .patch("core/election/SuccessorTrial.java", "fails && !isPeak", "fails")
                        .caughtByUnitTest(SLOW + "anOverloadMovesNoLeadership"),
                Mutant.of("a slow node counts as a peak", "stalls", "it refuses callers for a minute")
                        .patch("core/election/SuccessorTrial.java", "PEAK_SHARE_MIN = 0.8", "PEAK_SHARE_MIN = 0")
                        .caughtByUnitTest(SLOW + "aLeaderThatCommitsLessThanBeforeGivesWaySoon"),
                Mutant.of("chance decides a trial", "stalls", "a healthy node is unfit")
                        .patch("core/election/SuccessorTrial.java", "DEVIATIONS = 2.5", "DEVIATIONS = 0")
                        .caughtByUnitTest(SLOW + "aLeaderIsNotBlamedBecauseAFewMoreCallersReachItsSuccessor"),
                Mutant.of("new leader takes its folds for fast", "stalls", "a transfer leaves outcomes unknown")
                        .patch("core/log/BatchGate.java", "state.recentFolds().entryNanos()", "0")
                        .caughtByUnitTest(SLOW + "theSuccessorOfAnOverloadedPlainStateLeavesNoOutcomeUnknown"),
                Mutant.of("stalled disk not detected", "stalls", "a leader that cannot write stays leader")
                        .patch(DETECTOR, "return disk.lasts(STALL_TIMEOUTS, now);", "return false;")
                        .withFaults("STALLED_DISK")
                        .from(119)
                        .caughtBy("PROMPT_RESIGNATION"),
                Mutant.of("stalled metadata write ignored", "stalls", "an idle leader that cannot write stays leader")
                        .patch("core/log/LogState.java", "writing = !durability.isIdle() || ", "writing = ")
                        .caughtByUnitTest("io.murmuration.core.log.MetadataWritesTest"
                                + "#aHealthProbeReportsTheWriteUntilItCompletes"),
                Mutant.of("hung fold not detected", "stalls", "a leader that cannot reply stays leader")
                        .patch(
                                DETECTOR,
                                "return machine.lasts(STALL_TIMEOUTS, now) || fold.lasts(STALL_TIMEOUTS, now);",
                                "return false;")
                        .withFaults("HUNG_FOLD")
                        .caughtBy("PROMPT_RESIGNATION")
                        .from(9),
                Mutant.of("slow fold taken for a replay", "stalls", "a healthy leader is replaced")
                        .patch(TRANSFER, "state.stalls.appliedAsOf(now)", "now")
                        .caughtByUnitTest("io.murmuration.core.election.TransferCoordinatorTest"
                                + "#slowFoldOfANewLeaderIsNotTakenForAReplay"),
                Mutant.of("replaying leader stays", "stalls", "no caller is answered until its replay ends")
                        .patch(TRANSFER, "if (ready != null)", "if (false)")
                        .caughtByUnitTest("io.murmuration.core.election.TransferCoordinatorTest"
                                + "#leaderThatStillReplaysItsLogTransfersToAVoterThatHasAppliedIt"),
                Mutant.of("hung Log not detected", "stalls", "a leader that cannot accept commands stays leader")
                        .patch(DETECTOR, "return log.lasts(STALL_TIMEOUTS, now);", "return false;")
                        .withFaults("HUNG_LOG")
                        .caughtBy("PROMPT_RESIGNATION"),
                Mutant.of("blocked replication not detected", "stalls", "a leader that cannot replicate stays leader")
                        .patch(DETECTOR, "return majority.lasts(GREY_TIMEOUTS, now);", "return false;")
                        .withFaults("GREY_PATH")
                        .caughtBy("PROMPT_RESIGNATION"),
                Mutant.of("progress ignored by stall detection", "stalls", "a slow disk makes a leader resign")
                        .patch(DETECTOR, "if (!waits || reached != index) {", "if (!waits) {")
                        .withFaults("STEADY_DISK")
                        .caughtBy("STEADY_LEADER"));
    }

    static List<Mutant> busy() {
        String detector = "io.murmuration.core.election.StallDetectorTest#";
        String unfinished = "io.murmuration.testkit.sim.scenario.UnfinishedFoldsTest#";
        String timer = "io.murmuration.actor.FoldTimerTest#";
        return List.of(
                Mutant.of("busy Machine counts as stalled", "stalls", "a long queue moves the leadership")
                        .patch(DETECTOR, "machine.since = checkedAt;", "")
                        .caughtByUnitTest(detector + "actorsThatWorkThroughLongMailboxesStallOnlyOnceTheyStop"),
                Mutant.of("busy actor excuses every wait", "stalls", "a loaded leader that cannot write stays leader")
                        .patch(DETECTOR, "answers < ANSWERS_MAX", "true")
                        .caughtByUnitTest(
                                detector + "busyActorsHideNeitherADiskThatHangsNorEntriesThatAreNeverApplied"),
                Mutant.of("unfinished fold repeated", "stalls", "one command occupies each leader in turn")
                        .patch("core/apply/leader/Admission.java", "unfinished.refusal(next, state)", "null")
                        .caughtByUnitTest(unfinished + "anOverdueCommandIsRefusedUntilItsReportExpires"),
                Mutant.of("slow dry run forgotten", "stalls", "a slow timer rotates the leadership for ever")
                        .patch("actor/FoldTimer.java", "!folding : fold.dryRun()", "!folding : false")
                        .caughtByUnitTest(timer + "aDryRunOfAnyLengthIsToleratedInTheEnd"));
    }

    static List<Mutant> leading() {
        return List.of(
                Mutant.of("priorities ignored", "priorities", "the preferred node never becomes leader")
                        .patch(TRANSFER, "higherPriority != null ? ", "false ? ")
                        .withFaults("PRIORITIES")
                        .caughtBy("LIVENESS")
                        .from(5),
                Mutant.of(
                                "shutdown without a leadership transfer",
                                "thesis 3.10",
                                "the group has no leader for an election timeout")
                        .patch(TRANSFER, "leave(voters.apply(now), now);", "state.emit(new Effect.Relieved());")
                        .withFaults("RETIREMENT")
                        .caughtBy("GENTLE_RETIREMENT"),
                Mutant.of("late timers ignored", "stalls", "throttled nodes elect leader after leader")
                        .patch("actor/driver/ElectionDriver.java", "lost.record(timer.dueAt(), now);", "")
                        .caughtByUnitTest(STARVED + "throttledNodesKeepTheirLeader"),
                Mutant.of("late quorum not awaited", "stalls", "a leader of throttled followers keeps resigning")
                        .patch("core/election/Leadership.java", "state.quorumGaps.allowance(state.timeout, now)", "0")
                        .caughtByUnitTest(STARVED + "aHealthyLeaderLearnsToWaitForThrottledFollowers"),
                Mutant.of("late node never campaigns", "stalls", "throttled nodes keep a dead leader")
                        .patch("core/election/ElectionTimer.java", "expiredAt + allowance - now", "allowance")
                        .caughtByUnitTest(STARVED + "throttledNodesReplaceADeadLeader"),
                Mutant.of("late node extends its lease", "thesis 6.4.1", "a starved leader serves stale reads")
                        .patch(
                                "core/election/Leadership.java",
                                "lease.holds(now)",
                                "lease.holds(now - state.allowance)")
                        .caughtByUnitTest(STARVED + "aStarvedLeaderOutlastsItsLeaseWithoutUsingIt"));
    }

    static List<Mutant> fitness() {
        String test = "io.murmuration.core.election.FitToLeadTest#";
        String state = "core/election/ElectionState.java";
        return List.of(
                Mutant.of("stall leaves no mark", "fitness", "the leadership returns to a slow node")
                        .patch(state, "fitness.stalled(mark, why, timeout, now);", "")
                        .caughtByUnitTest(test + "aStallMakesTheNodeUnfitInItsOtherGroupsForALimitedTime"),
                Mutant.of("mark never grows", "fitness", "a slow node is tried at a fixed rate")
                        .patch("core/model/time/Fitness.java", "2 * last", "last")
                        .caughtByUnitTest(test + "eachFailedTrialDoublesTheWaitUpToALimit"),
                Mutant.of("unfit voter counts as fit", "fitness", "two slow nodes pass the leadership to each other")
                        .patch(TRANSFER, "said.isUnfit() || ", "")
                        .caughtByUnitTest(test + "aStalledLeaderPrefersAFitVoter"),
                Mutant.of("mark sent to earlier releases", "fitness", "they take it for the highest priority")
                        .patch(state, "announcesFitness() ? HeartbeatReply.UNFIT : 0", "HeartbeatReply.UNFIT")
                        .caughtByUnitTest(test + "whileEarlierReleasesMayLeadAnUnfitNodeOnlyWithdrawsItsPriority"),
                Mutant.of("slow folds count as progress", "fitness", "a leader that crawls stays leader")
                        .patch(TRANSFER, "(folds || state.stalls.diskCrawls(now))", "false")
                        .caughtByUnitTest(test + "aLeaderGivesWayAfterThreeSlowFoldsInARow"),
                Mutant.of("slow queries count as slow folds", "fitness", "a busy leader gives its leadership away")
                        .patch("core/election/Election.java", "state.stalls.machineIsNotFolding(now);", "")
                        .caughtByUnitTest(test + "slowQueriesAndWaitsForAThreadMoveNoLeadership"),
                Mutant.of("any write counts as keeping up", "fitness", "a slow disk makes the leader refuse commands")
                        .patch(DETECTOR, "durable < backlog.index ? backlog.index : commit", "durable")
                        .caughtByUnitTest(test + "aLeaderWhoseDiskStaysBehindTheQuorumGivesWayToAFitVoter"),
                Mutant.of("slow work blamed on the node", "fitness", "equal nodes pass the leadership around")
                        .patch(TRANSFER, " && !state.slowFolds.isGroupsWork(now)", "")
                        .caughtByUnitTest(test + "foldsThatWereSlowUnderThePredecessorAreToleratedWhileTheyRecur"),
                Mutant.of("long fold blamed on the node", "fitness", "a recurring command tours the voters")
                        .patch("core/election/RoleTransitions.java", "!state.longSteps.isGroupsWork(now)", "true")
                        .caughtByUnitTest(test + "aLongFoldOfThePredecessorExcusesOnlyLongFolds"),
                Mutant.of("mark never withdrawn", "fitness", "slow work piles the leaderships up on one node")
                        .patch(state, "fitness.withdraw(kind);", "")
                        .caughtByUnitTest(test + "aNodeIsFitAgainOnceItsSuccessorsAreAsSlowInEachGroup"),
                Mutant.of("priority has no back-off", "fitness", "a preferred node that stalls leads again and again")
                        .patch(TRANSFER, " && (state.pause == 0 || now - state.pausedAt >= state.pause)", "")
                        .caughtByUnitTest(test + "aPreferredVoterThatKeepsReturningTheLeadershipGetsItEverMoreRarely"),
                Mutant.of("slow fold tolerated beside a fit voter", "fitness", "the group puts up with one slow node")
                        .patch("actor/FoldTimer.java", " && !replaceable", "")
                        .caughtByUnitTest("io.murmuration.actor.FoldTimerTest"
                                + "#aFoldThatBlocksIsToleratedOnlyIfNoFitVoterCouldTakeOver"),
                Mutant.of("one lagging voter paces the leader", "fitness", "it costs more than a stopped one")
                        .patch("core/election/AppliedLag.java", "keepingUp.add(voter);", "")
                        .caughtByUnitTest("io.murmuration.core.election.TransferCoordinatorTest"
                                + "#logLearnsOfLaggingFoldsOnlyWhileNoQuorumKeepsUp"));
    }

    static List<Mutant> leases() {
        return List.of(Mutant.of("lease never expires", "thesis 6.4.1", "an isolated leader serves reads")
                .patch("core/election/Lease.java", "return held && now - until < 0;", "return held;")
                .withFaults("LEASE_READS", "CUT", "PAUSE")
                .caughtBy("REAL_TIME")
                .from(6));
    }
}
