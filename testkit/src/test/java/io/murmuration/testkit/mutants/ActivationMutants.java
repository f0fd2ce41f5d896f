package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the change from folding on every replica to logged results. */
final class ActivationMutants {

    private static final String TOPIC = "feature levels";
    private static final String SCENARIOS = "io.murmuration.testkit.sim.scenario.ActivationScenariosTest#";

    private ActivationMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("activates although members differ", TOPIC, "a diverged leader overwrites the others' values")
                        .patch("core/log/EqualStatesCheck.java", "Set.copyOf(hashes.values()).size() > 1", "false")
                        .caughtByUnitTest(SCENARIOS + "membersThatDifferServeAtTheOldLevelUntilAReseed"),
                Mutant.of("compaction voids a comparison", TOPIC, "a busy group never activates the level")
                        .patch(
                                "core/log/EqualStatesCheck.java",
                                "private long comparison;",
                                "private long comparison, at;")
                        .patch(
                                "core/log/EqualStatesCheck.java",
                                "compared = state.members();",
                                "at = state.membersIndex();")
                        .patch(
                                "core/log/EqualStatesCheck.java",
                                "compared.equals(state.members())",
                                "at == state.membersIndex()")
                        .caughtByUnitTest(
                                "io.murmuration.core.log.EqualStatesCheckTest#aComparisonOutlastsACompaction"),
                Mutant.of("keeps folded entries for followers", TOPIC, "a later release folds them differently")
                        .patch("core/log/FoldedEntries.java", "state.prefix().trim(activation, 0, now);", "")
                        .caughtByUnitTest(SCENARIOS + "aLaggingMemberGetsASnapshotInsteadOfOlderEntries"));
    }
}
