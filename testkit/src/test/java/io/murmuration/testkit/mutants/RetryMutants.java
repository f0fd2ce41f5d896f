package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the retries of commands and of snapshots. */
final class RetryMutants {
    private static final String COMMANDS = "core/client/CommandTracker.java";

    private RetryMutants() {}

    static List<Mutant> retries() {
        return List.of(
                Mutant.of(
                                "refusal without an address dropped",
                                "sessions",
                                "the Gateway of a forgotten session retries forever")
                        .patch("actor/driver/LogDriver.java", "core.unaddressed(m.session(), m.outcome())", "List.of()")
                        .caughtByUnitTest("io.murmuration.testkit.sim.scenario.SimulatedReplicaTest"
                                + "#refusalOfAForgottenSessionReachesTheGateway"),
                Mutant.of(
                                "retried in a new session after several copies",
                                "thesis 6.3",
                                "a command whose first outcome was lost is applied twice")
                        .patch(COMMANDS, "if (command.copies.oneAtMost()) {", "if (command.copies.sent() > 0) {")
                        .caughtByUnitTest("io.murmuration.core.client.RenewalTest#"
                                + "failsAsUnknownIfAnEarlierAttemptMayHaveBeenApplied"),
                Mutant.of(
                                "not retried in a new session",
                                "thesis 6.3",
                                "a healthy group fails a command that it never applied")
                        .patch(COMMANDS, "command.copies.onlyOneRefused();", "")
                        .caughtByUnitTest("io.murmuration.core.client.RenewalTest"
                                + "#retriesInANewSessionIfTheOnlyCopyWasRefusedWithItsSession"),
                Mutant.of(
                                "lost snapshot requested only once",
                                "§7",
                                "lagging followers of an idle group never catch up")
                        .patch(
                                "core/snapshot/Snapshots.java",
                                "if (replacement != null) { replacement.wake(taking, now); }",
                                "replacement = null;")
                        .caughtByUnitTest("io.murmuration.core.snapshot.SnapshotSenderTest"
                                + "#asksAgainWithGrowingPausesUntilTheReplacementIsDurable"));
    }

    static List<Mutant> merging() {
        return List.of(
                Mutant.of(
                                "merged retry also refused",
                                "thesis 6.3",
                                "a command that takes effect is reported as not applied")
                        .patch(
                                "core/log/Proposals.java",
                                "String own = state.self().node();",
                                "String own = state.self().node(); replaced.put(message.batch(),"
                                        + " replaced.values().stream().flatMap(List::stream).toList());")
                        .caughtBy("HONEST_OUTCOME", "EXACTLY_ONCE")
                        .from(40),
                Mutant.of(
                                "retry merged across terms",
                                "thesis 6.3",
                                "a retry is merged into a copy that no longer exists")
                        .patch("core/log/Proposals.java", "uncommitted.clear();", "")
                        .caughtByUnitTest("io.murmuration.core.log.ProposalRetryTest#logsARetryInALaterTerm"));
    }
}
