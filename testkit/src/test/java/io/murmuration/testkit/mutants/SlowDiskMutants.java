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
                        .patch("core/log/Leader.java", "proposals.dropAbandoned(proposed);", "")
                        .caughtByUnitTest("io.murmuration.core.log.ProposalRetryTest"
                                + "#dropsQueuedCommandsBelowTheLowestPendingSequenceNumber"),
                Mutant.of("transfer ignores progress", "slow disks", "a leader shuts down without a successor")
                        .patch(
                                "core/log/LeadershipTransfer.java",
                                "until = Deadline.earlier(now + state.settings().timeoutNanos(), holdUntil);",
                                "")
                        .caughtByUnitTest("io.murmuration.core.log.LogTransferTest"
                                + "#waitsForATargetThatMakesProgressButForThreeTimeoutsAtMost"));
    }
}
