package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in calls between entities. */
final class CallMutants {
    private static final String SOURCE = "atomic commands";
    private static final String CALLS = "io.murmuration.machine.CallsTest#";

    private static final String KEPT = "io.murmuration.testkit.replay.HandledRejectionsTest#";

    private CallMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("ignored rejection of a call", SOURCE, "a transfer is half applied")
                        .patch("machine/EntityFold.java", "null : calls.rejection()", "null : null")
                        .caughtByUnitTest(CALLS + "aRejectionAnywhereDiscardsEverything"),
                Mutant.of("rejection keeps earlier calls", SOURCE, "a rejected booking holds seats")
                        .patch("machine/EntityFold.java", "rows.rollBackTo(state);", "")
                        .caughtByUnitTest(CALLS + "aRejectionAnywhereDiscardsEverything"),
                Mutant.of("tried call rejects its caller", SOURCE, "a refund is discarded")
                        .patch("machine/internal/Calls.java", "if (tried) {", "if (false) {")
                        .caughtByUnitTest(CALLS + "aRejectedTriedCallUndoesOnlyItself"),
                Mutant.of("handled rejection is final", SOURCE, "a payment is in no account")
                        .patch("machine/Answer.java", "UnreadAnswers.remove(this);", "")
                        .caughtByUnitTest(KEPT + "aCalledFoldThatGoesOnKeepsTheWorkUnlessItsCallWasTried"),
                Mutant.of("own rejection after a call is final", SOURCE, "a subscription ends")
                        .patch("machine/EntityFold.java", "&& asksToKeep()", "&& false")
                        .caughtByUnitTest(KEPT + "workIsKeptIfItsFoldRejectsAfterACallAndReturnsSomething"),
                Mutant.of("called fold handles a rejection unnoticed", SOURCE, "a subscription ends")
                        .patch("machine/EntityFold.java", "caller.handledByCalled();", "")
                        .caughtByUnitTest(KEPT + "aCalledFoldThatGoesOnKeepsTheWorkUnlessItsCallWasTried"),
                Mutant.of("call reaches a running fold", SOURCE, "that fold overwrites the change")
                        .patch("machine/internal/Calls.java", "running = running.rows.caller", "running = null")
                        .caughtByUnitTest(CALLS + "noCallReachesARunningFold"),
                Mutant.of("calls share a step", SOURCE, "two orders get one id")
                        .patch("machine/internal/Calls.java", "atStep(meta, root.steps)", "atStep(meta, 1)")
                        .caughtByUnitTest(CALLS + "eachStepHasItsOwnIdsAndRandomNumbers"),
                Mutant.of("calls share an incarnation", SOURCE, "an entity gets its predecessor's answer")
                        .patch("machine/internal/Incarnations.java", "deletion.step()", "0")
                        .caughtByUnitTest(CALLS + "aKeyThatIsDeletedTwiceInOneEntryTellsItsSendersApart"),
                Mutant.of("oversized request is retried", SOURCE, "its sender never gets an answer")
                        .patch("core/apply/leader/Admission.java", "== Origin.REQUEST", "== null")
                        .caughtByUnitTest("io.murmuration.testkit.OversizedRequestsTest"
                                + "#theSenderGetsARefusalAndTheReceiverIsUnchanged"),
                Mutant.of("call keeps a replaced sender's rows", SOURCE, "an index lists rows that no entity has")
                        .patch("machine/EntityFold.java", "hidden.discardHidden();", "hidden.rollBack();")
                        .caughtByUnitTest(CALLS + "theAnswerOfAReplacedSenderKeepsItsCallsAndSparesTheSuccessor"),
                Mutant.of("call outlives a replaced sender's change", SOURCE, "a refund is debited but not credited")
                        .patch("machine/EntityFold.java", "if (rows.calledCommands() != null) {", "if (false) {")
                        .caughtByUnitTest(CALLS + "theAnswerOfAReplacedSenderWaitsIfOnlyItsCallsCouldBeKept"),
                Mutant.of("caller owns the effects of its calls", SOURCE, "an export lists them under another entity")
                        .patch("core/apply/ManagedTables.java", "rows.emittedBy(called);", "")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.LoggedCallsTest"
                                + "#effectsBelongToTheirFoldsAndKeysToTheAddressedEntity"));
    }
}
