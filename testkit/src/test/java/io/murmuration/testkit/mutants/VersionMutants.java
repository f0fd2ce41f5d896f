package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the activation of machine versions. */
final class VersionMutants {
    private static final String TOPIC = "machine versions";
    private static final String ACTIVATION = "core/log/FeatureActivation.java";
    private static final String TEST = "io.murmuration.core.log.VersionActivationTest#";

    private VersionMutants() {}

    static List<Mutant> activation() {
        return List.of(
                Mutant.of("a majority activates a version", TOPIC, "the other members stop")
                        .patch(
                                ACTIVATION,
                                ".reduce(allowed, Support::min);",
                                ".sorted(java.util.Comparator.comparing(Support::machineVersion)).skip(1)"
                                        + ".reduce(allowed, Support::min);")
                        .caughtByUnitTest(TEST + "aMajorityDoesNotSuffice"),
                Mutant.of("activates a version without confirmation", TOPIC, "a member that was rolled back stops")
                        .patch(
                                ACTIVATION,
                                "if (common.raises(members) &&",
                                "common = new Support(common.featureLevel(), lowest(announced, Support.NONE)"
                                        + ".machineVersion()); if (common.raises(members) &&")
                        .caughtByUnitTest(TEST + "aMemberThatWasRolledBackSinceItsAnnouncementPreventsTheActivation"),
                Mutant.of("activates a version during the replay", TOPIC, "a refused release cannot be rolled back")
                        .patch("core/log/LogState.java", "applied() < replaysUntil", "applied() < -replaysUntil")
                        .caughtByUnitTest(TEST + "aLeaderActivatesItsVersionOnlyAfterItsReplay"),
                Mutant.of("activates a version below its level", TOPIC, "the version is lost at a restart")
                        .patch("core/log/Support.java", ">= FeatureLevel.MANAGED_STATE;", ">= FeatureLevel.BASE;")
                        .caughtByUnitTest(TEST + "activatesNoVersionBelowItsFeatureLevel"),
                Mutant.of("confirms a version unasked", TOPIC, "an older leader cannot read the confirmation")
                        .patch(
                                "core/log/Follower.java",
                                "asked.asksVersion() ? own.machineVersion() : 0;",
                                "own.machineVersion();")
                        .caughtByUnitTest(TEST + "aFollowerConfirmsItsVersionOnlyToALeaderThatAsks"),
                Mutant.of("promotes a learner of unknown version", TOPIC, "a voter cannot apply the log")
                        .patch("core/log/PendingMembershipChange.java", "version.orElse(0)", "version.orElse(active)")
                        .caughtByUnitTest(TEST + "asksALearnerWhoseAnnouncementWasLostBeforeItVotes"));
    }
}
