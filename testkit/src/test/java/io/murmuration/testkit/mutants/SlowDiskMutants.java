package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that stop a group only if an fsync takes about as long as the election timeout. */
final class SlowDiskMutants {
    private SlowDiskMutants() {}

    static List<Mutant> leading() {
        return List.of(
                Mutant.of("retry logged again", "slow disks", "retries delay all commands and cause more retries")
                        .patch("core/log/Proposals.java", "fresh = mergeRetries(state, earlier, message);", "")
                        .caughtByUnitTest("io.murmuration.core.log.ProposalRetryTest"
                                + "#logsACommandOnceWhileItIsQueuedOrUncommitted"),
                Mutant.of("abandoned commands logged", "slow disks", "they delay the commands that callers wait for")
                        .patch(
                                "core/log/BatchGate.java",
                                "heldBy = HoldReason.PIPELINE;",
                                "heldBy = HoldReason.PIPELINE; if (now >= 0) return false;")
                        .caughtByUnitTest("io.murmuration.core.log.ProposalRetryTest"
                                + "#dropsCommandsThatWaitForTheDiskOnceTheirCallersHaveGivenUp"),
                Mutant.of("transfer ignores progress", "slow disks", "a leader shuts down without a successor")
                        .patch(
                                "core/log/LeadershipTransfer.java",
                                "until = Deadline.earlier(now + state.settings().timeoutNanos(), holdUntil);",
                                "")
                        .caughtByUnitTest("io.murmuration.core.log.LogTransferTest"
                                + "#waitsForATargetThatMakesProgressButForThreeTimeoutsAtMost"));
    }

    static List<Mutant> splitVotes() {
        return List.of(
                Mutant.of("pre-vote postpones no campaign", "slow disks", "every election splits the vote")
                        .patch("core/election/VoteHandler.java", "state.timer.postponeOnce(now + writes);", "")
                        .caughtByUnitTest("io.murmuration.core.election.SlowElectionTest"
                                + "#nodeThatGrantsAPreVoteLetsTheRequesterWriteItsVote"),
                Mutant.of("every pre-vote postpones", "slow disks", "a node that cannot win blocks all others")
                        .patch("core/election/ElectionTimer.java", "postponed = true;", "")
                        .caughtByUnitTest("io.murmuration.core.election.SlowElectionTest"
                                + "#requesterThatNeverWinsPostponesACampaignOnlyOnce"),
                Mutant.of("elections never back off", "slow disks", "candidates keep colliding")
                        .patch("core/election/ElectionTimer.java", "deadline += backoff;", "")
                        .caughtByUnitTest(
                                "io.murmuration.core.election.BackoffTest" + "#candidateDoublesItsIntervalTwice"),
                Mutant.of("backoff outlasts a leader", "slow disks", "later failovers are slow")
                        .patch("core/election/LeaderTracker.java", "state.timer.leaderKnown();", "")
                        .caughtByUnitTest("io.murmuration.core.election.BackoffTest" + "#leaderEndsTheBackoff"));
    }

    static List<Mutant> shutdowns() {
        return List.of(
                Mutant.of("retry replaces a waiting vote", "slow disks", "a voter with a slow Log does not answer")
                        .patch("core/election/RoleTransitions.java", "!state.fences.contains(vote)", "true")
                        .caughtByUnitTest("io.murmuration.core.election.SlowElectionTest"
                                + "#repeatedRequestDoesNotRestartTheWaitForASlowLog"),
                Mutant.of(
                                "hint interrupts a candidate",
                                "slow disks",
                                "a successor abandons the term that it would win")
                        .patch("core/election/RoleTransitions.java", "awaitOutcome(now + writes);", "")
                        .caughtByUnitTest("io.murmuration.core.election.SlowElectionTest"
                                + "#successorWaitsForItsVotesWhenTheOldLeaderExits"),
                Mutant.of("votes requested only once", "slow disks", "a restarting voter costs a term")
                        .patch("core/election/RoleTransitions.java", "campaign.retryAt()", "Deadline.NEVER")
                        .caughtByUnitTest("io.murmuration.core.election.SlowElectionTest"
                                + "#candidateAsksTheMissingVotersAgainInTheSameTerm"),
                Mutant.of(
                                "repeated grant restarts the timer",
                                "slow disks",
                                "a candidate that hears nothing delays its voters")
                        .patch("core/election/RoleTransitions.java", "&& first", "")
                        .caughtByUnitTest("io.murmuration.core.election.SlowElectionTest"
                                + "#repeatedRequestIsGrantedWithoutRestartingTheTimer"),
                Mutant.of("shutdown drops a vote", "slow disks", "the successor misses its majority")
                        .patch(
                                "core/election/RoleTransitions.java",
                                "&& state.ballots.settled() && state.fences.standsAt(state.term())",
                                "")
                        .caughtByUnitTest("io.murmuration.core.election.SlowElectionTest"
                                + "#voterThatShutsDownFirstSendsTheVoteThatItIsWriting"));
    }

    static List<Mutant> lateCommits() {
        return List.of(
                Mutant.of("catch-up timed from the append", "slow disks", "no learner is promoted under load")
                        .patch("core/log/LearnerCatchUp.java", "committed = commit >= end;", "committed = true;")
                        .caughtByUnitTest("io.murmuration.core.log.LogChangeTest"
                                + "#aLearnerAsSlowAsTheVotersIsPromotedUnderLoad"),
                Mutant.of("late outcome counts as use", "slow disks", "a command is sent in an expired session")
                        .patch("core/client/CommandTracker.java", "usedAt = command.firstSentAt;", "usedAt = now;")
                        .caughtByUnitTest("io.murmuration.core.client.RenewalTest"
                                + "#countsThePauseFromWhenACommandWasSentNotFromItsLateOutcome"));
    }
}
