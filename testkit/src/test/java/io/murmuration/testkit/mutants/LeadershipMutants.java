package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in leases and leadership transfer. */
final class LeadershipMutants {
    private static final String LEASE = "core/election/Lease.java";
    private static final String LEADERSHIP = "core/election/Leadership.java";

    private static final String LEASES = "io.murmuration.core.election.LeaseTest#";
    private static final String SUCCESSIONS = "io.murmuration.core.election.TransferCoordinatorTest#";
    private static final String HAND_OVERS = "io.murmuration.core.log.LogTransferTest#";

    private LeadershipMutants() {}

    static List<Mutant> leases() {
        return List.of(
                Mutant.of(
                                "lease measured from the reply",
                                "thesis 6.4.1",
                                "a lease outlasts the followers' promise not to vote")
                        .patch(LEASE, "private long until;", "private long until; long answeredAt;")
                        .patch(
                                LEASE,
                                "until = next.startedAt() + span;",
                                "until = Math.max(answeredAt, next.startedAt()) + span;")
                        .patch(
                                LEADERSHIP,
                                "follower.heardAt = now; if",
                                "follower.heardAt = now; lease.answeredAt = now; if")
                        .caughtByUnitTest(LEASES + "leaseRunsFromTheSendingOfTheRoundNotFromItsAnswer"),
                Mutant.of(
                                "lease kept after a membership change",
                                "leases",
                                "voters that did not grant the lease can elect a leader")
                        .patch(LEADERSHIP, "lease.membersChanged();", "")
                        .caughtByUnitTest(LEASES + "configurationChangeVoidsTheLeaseUntilANewHeartbeatRound"),
                Mutant.of(
                                "lease kept after a leadership transfer",
                                "leases",
                                "the successor leads while the old lease is still valid")
                        .patch("core/election/TransferCoordinator.java", "lease.forgo();", "")
                        .caughtByUnitTest(LEASES + "sendingCampaignNowDisablesTheLeaseForTheRestOfTheTerm"));
    }

    static List<Mutant> handingOver() {
        return List.of(
                Mutant.of(
                                "CampaignNow from an older term obeyed",
                                "thesis 3.10",
                                "a stale request deposes the current leader")
                        .patch(
                                "core/election/RoleTransitions.java",
                                "if (order.term() < state.term()) {",
                                "if (order.term() < 0) {")
                        .caughtByUnitTest(
                                "io.murmuration.core.election.CandidacyTest#campaignNowOfAnotherTermStartsNoElection"),
                Mutant.of("stalled leader looks for a successor once", "thesis 3.10", "it stays after one late reply")
                        .patch(
                                "core/election/TransferCoordinator.java",
                                "winner == null ? greyTriedAt : greyAt",
                                "greyAt")
                        .caughtByUnitTest(SUCCESSIONS + "leaderThatCommitsNothingKeepsLookingForASuccessor"),
                Mutant.of("stalled leader names an old round", "thesis 3.10", "a congested leader is never replaced")
                        .patch("core/election/TransferCoordinator.java", "urgent = commitsNothing;", "")
                        .caughtByUnitTest(SUCCESSIONS + "stalledLeaderThatGetsItsRepliesLateNamesItsCurrentRound"),
                Mutant.of(
                                "CampaignNow from an abandoned transfer obeyed",
                                "thesis 3.10",
                                "a late request deposes a leader that has resumed")
                        .patch(
                                "core/election/LeaderTracker.java",
                                "mark != null && now - mark.getValue() < state.timeout;",
                                "mark != null;")
                        .caughtByUnitTest("io.murmuration.core.election.CandidacyTest#"
                                + "campaignNowOlderThanAnElectionTimeoutIsIgnored"),
                Mutant.of(
                                "stopping node reports itself healthy",
                                "graceful shutdown",
                                "leadership moves to a node that is shutting down")
                        .patch(
                                "core/election/LeaderTracker.java",
                                "!state.retiring && state.stalls.healthy(now),",
                                "state.stalls.healthy(now),")
                        .caughtByUnitTest("io.murmuration.core.election.TransferCoordinatorTest"
                                + "#stoppingFollowerReportsUnhealthySoThatItIsNotChosen"),
                Mutant.of("late GivenUp cancels the next transfer", "thesis 3.10", "commands wait for no successor")
                        .patch(
                                "core/election/TransferCoordinator.java",
                                "level && !campaigns",
                                "level && level.to().equals(successor)")
                        .caughtByUnitTest(
                                SUCCESSIONS + "successorIsToldToCampaignAlthoughLogGaveUpAnEarlierOneAfterTheChoice"),
                Mutant.of("transfer without catch-up", "thesis 3.10", "a node that lacks entries is asked to campaign")
                        .patch(
                                "core/log/LeadershipTransfer.java",
                                "replication.counted(to) == state.tail().lastIndex()",
                                "true")
                        .caughtByUnitTest(HAND_OVERS + "proposalsAreHeldBeforeAndAfterTheTargetCatchesUp"),
                Mutant.of("proposals accepted during a transfer", "thesis 3.10", "the target never catches up")
                        .patch("core/log/BatchGate.java", "holders.transfer().holdsBack()", "false")
                        .caughtByUnitTest(HAND_OVERS + "proposalsAreHeldBeforeAndAfterTheTargetCatchesUp"),
                Mutant.of("successor cannot win", "stalls", "a leader steps down although no other node can be elected")
                        .patch("core/election/SuccessorRule.java", "wins(members, status.last(), heard)", "true")
                        .caughtByUnitTest(SUCCESSIONS + "stalledLeaderStaysIfNoVoterCouldWinWithoutIt"),
                Mutant.of("transfer cooldown ignored", "stalls", "leadership flaps between nodes")
                        .patch("core/election/TransferCoordinator.java", "if (now - retryAt < 0) {", "if (false) {")
                        .caughtByUnitTest(SUCCESSIONS + "automaticTransfersAreAtLeastTenElectionTimeoutsApart"));
    }

    static List<Mutant> successors() {
        String file = "core/election/TransferCoordinator.java";
        String test = "io.murmuration.core.election.TransferCoordinatorTest#";
        return List.of(
                Mutant.of(
                                "priority transfer during a replay",
                                "thesis 3.10",
                                "callers wait for the new leader's replay")
                        .patch("core/election/SuccessorRule.java", "status.isFit() && ", "")
                        .caughtByUnitTest(test + "higherPriorityVoterTakesOverOnlyAfterItsReplay"),
                Mutant.of("successor chosen during a replay", "thesis 3.10", "callers wait for the new leader's replay")
                        .patch(file, "return Standing.BEHIND;", "return Standing.FIT;")
                        .caughtByUnitTest(test + "voterThatIsStillReplayingIsTheLastChoiceOfASuccessor"));
    }
}
