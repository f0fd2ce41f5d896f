package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the comparison of the members' states. */
final class VerifyMutants {
    private static final String CAPTURES = "core/apply/StateCaptures.java";
    private static final String COLLECTOR = "core/client/HashCollector.java";
    private static final String TEST = "io.murmuration.core.apply.StateCapturesTest#";

    private VerifyMutants() {}

    static List<Mutant> comparing() {
        return List.of(
                Mutant.of("state hashed after the index", "verify", "healthy members are reported as different")
                        .patch(
                                CAPTURES,
                                "if (applied == capture.wanted.index()) {",
                                "if (applied >= capture.wanted.index()) {")
                        .withFaults("VERIFY", "DELAY")
                        .caughtBy("SAME_HASH"),
                Mutant.of("hash of an earlier attempt accepted", "verify", "hashes of different indices are compared")
                        .patch(
                                COLLECTOR,
                                "report.attempt() != attempt",
                                "(report.attempt() != attempt && report.stage() != Stage.HASHED)")
                        .withFaults("VERIFY", "DELAY", "DOUBLE")
                        .caughtBy("SAME_HASH")
                        .from(8),
                Mutant.of("passed index never replaced", "verify", "a comparison under load does not complete")
                        .patch(COLLECTOR, "aim(Math.min(2 * (report.applied() - base), 8 * margin + 64));", "")
                        .withFaults("VERIFY")
                        .caughtBy("LIVENESS")
                        .from(18),
                Mutant.of("mutable state never paused for", "verify", "a mutable state is never compared")
                        .patch(COLLECTOR, "node.pauses = true;", "")
                        .withFaults("VERIFY", "MUTABLE_STATE")
                        .caughtBy("LIVENESS"),
                Mutant.of("folding continues while hashing", "verify", "a mutable state changes while it is hashed")
                        .patch(
                                "core/apply/Machine.java",
                                "watches.mustNotify() || captures.pause()",
                                "watches.mustNotify()")
                        .caughtByUnitTest(TEST + "foldsNothingIntoAMutableStateUntilItIsHashed"),
                Mutant.of("sessions not hashed", "verify", "a difference in the sessions is missed")
                        .patch("core/apply/StateHash.java", "hash.sessions(image.sessions());", "")
                        .caughtByUnitTest(TEST + "hashesTheStateTheSessionsAndTheTime"));
    }
}
