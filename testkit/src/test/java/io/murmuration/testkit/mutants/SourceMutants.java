package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the callers and dependencies that entries record. */
final class SourceMutants {
    private static final String RULE = "sources of entries";
    private static final String RUNNER = "actor/driver/EffectRunner.java";
    private static final String TEST = "io.murmuration.testkit.sim.shards.SourcesTest#";

    private SourceMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("receiver names an earlier entry", RULE, "a cut keeps a credit without its debit")
                        .patch(RUNNER, "effect.index(), attempt.origin()", "effect.index() - 1, attempt.origin()")
                        .withShards("LOSS")
                        .caughtBy("TRUE_SOURCE"),
                Mutant.of("completion names an earlier entry", RULE, "a cut keeps a completion without its credit")
                        .patch(RUNNER, "logged.index()", "logged.index() - 1")
                        .withShards("LOSS")
                        .caughtBy("TRUE_SOURCE"),
                Mutant.of("completion names no entry", RULE, "a cut loses a sent command")
                        .patch("core/apply/leader/Deliveries.java", "logsSources ? receiver : null", "null")
                        .caughtByUnitTest(TEST + "eachEntryNamesItsCauseAlsoWhenARestoredShardSendsADuplicate"),
                Mutant.of("caller dropped below its level", RULE, "a fold takes a caller's command for an internal one")
                        .patch("core/log/Leader.java", "|| losesCaller(each)", "")
                        .caughtByUnitTest(TEST + "aLowerLevelRefusesACommandInsteadOfDroppingItsCaller"),
                Mutant.of("source logged below its level", RULE, "an older member cannot decode the command")
                        .patch("core/log/Proposals.java", "logsSources ? proposal", "true ? proposal")
                        .caughtByUnitTest(TEST + "aLowerLevelAppliesTheCommandsWithoutTheirSources"));
    }
}
