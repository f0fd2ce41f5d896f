package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the activation of feature levels, and in snapshots of mutable states. */
final class UpgradeMutants {

    private static final String ACTIVATION = "core/log/FeatureActivation.java";
    private static final String MACHINE = "core/apply/Machine.java";
    private static final String[] UPGRADES = {"UPGRADE", "LOSS", "DOUBLE", "CHANGE_MEMBERS"};

    private UpgradeMutants() {}

    static List<Mutant> activation() {
        return List.of(
                Mutant.of(
                                "activates without confirmation",
                                "feature levels",
                                "a member that was rolled back is locked out")
                        .patch(
                                ACTIVATION,
                                "Support common = lowest(confirmed, Support.NONE);",
                                "Support common = lowest(announced, Support.NONE);")
                        .withFaults(UPGRADES)
                        .caughtBy("FEATURE_LEVEL")
                        .from(21),
                Mutant.of("activates without learners", "feature levels", "a learner on an older build is locked out")
                        .patch(
                                ACTIVATION,
                                ".filter(peer -> !peer.equals(state.self()))",
                                ".filter(peer -> !peer.equals(state.self()) && state.members().votes(peer))")
                        .caughtByUnitTest("io.murmuration.core.log.FeatureActivationTest#waitsForLearnersToo"),
                Mutant.of(
                                "any member's announcement prolongs the wait",
                                "feature levels",
                                "commands are refused while a member is down")
                        .patch(ACTIVATION, "silentRounds.remove(peer);", "silentRounds.clear();")
                        .caughtByUnitTest("io.murmuration.core.log.FeatureActivationTest"
                                + "#stopsWaitingForASilentMemberWhileAnotherKeepsAnnouncing"),
                Mutant.of(
                                "a quiescent leader prompts no announcement",
                                "feature levels",
                                "one lost message keeps an idle group at its old level")
                        .patch(
                                "core/log/Replication.java",
                                "return silent ? Deadline.NEVER",
                                "return quiescent ? Deadline.NEVER")
                        .caughtByUnitTest("io.murmuration.core.log.FeatureActivationTest"
                                + "#keepsPromptingForAnnouncementsWhileQuiescent"),
                Mutant.of("a late confirmation counts", "feature levels", "a member that was rolled back is locked out")
                        .patch(ACTIVATION, "if (answer.sequence() == round) {", "if (answer.sequence() <= round) {")
                        .caughtByUnitTest(
                                "io.murmuration.core.log.FeatureActivationTest#ignoresAConfirmationOfAnEarlierRound"),
                Mutant.of(
                                "command logged before its level is active",
                                "feature levels",
                                "an older build receives a command that it cannot read")
                        .patch("core/log/Leader.java", "if (!isActive(command) || ", "if (")
                        .withFaults(UPGRADES)
                        .caughtBy("FEATURE_LEVEL")
                        .from(12),
                Mutant.of(
                                "membership change resets the level",
                                "feature levels",
                                "an activated group admits older builds")
                        .patch(
                                "core/model/Members.java",
                                "new Members(voting, leaving, learning, orders, featureLevel, deleted, predecessors,"
                                        + " machineVersion)",
                                "new Members(voting, leaving, learning, orders)")
                        .withFaults(UPGRADES)
                        .from(6)
                        .caughtBy("FEATURE_LEVEL"));
    }

    static List<Mutant> pausing() {
        return List.of(
                Mutant.of("folds while paused", "mutable states", "a snapshot includes commands after its index")
                        .patch(MACHINE, "        if (mustWait()) {", "        if (mustWait() && backlog.isEmpty()) {")
                        .withFaults("MUTABLE_STATE", "SLOW_MAILBOX")
                        .caughtBy("STILL_STATE")
                        .from(13),
                Mutant.of("never resumes", "mutable states", "a replica stops applying after a snapshot")
                        .patch(MACHINE, "if (index != pausedAt) {", "if (index != pausedAt || isPaused()) {")
                        .withFaults("MUTABLE_STATE", "SLOW_MAILBOX")
                        .caughtBy("LIVENESS"));
    }
}
