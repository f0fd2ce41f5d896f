package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that hide imported or resharded data from the application. */
final class ImportMutants {
    private static final String TOPIC = "import and resharding";
    private static final String PLACEMENT = "sharding/backup/EntityPlacement.java";
    private static final String TEST = "io.murmuration.sharding.backup.EntityPlacementTest#";

    private ImportMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("import ignores own routing", TOPIC, "commands no longer find their entities")
                        .patch(PLACEMENT, "return OptionalInt.of(from);", "return byKey;")
                        .caughtByUnitTest(TEST + "anEntityKeepsItsShardAtAnEqualCount"),
                Mutant.of("resharding guesses the shard", TOPIC, "commands no longer find their entities")
                        .patch(PLACEMENT, "case OTHER_KEY -> false;", "case OTHER_KEY -> true;")
                        .caughtByUnitTest(TEST + "anotherRoutingKeyPlacesNothingElse"),
                Mutant.of("import keeps the shards of dropped partitions", TOPIC, "commands miss their entities")
                        .patch(PLACEMENT, "sourceRule.isDeclared();", "false;")
                        .caughtByUnitTest(TEST + "theShardOfAPartitionIsNotKeptForAnotherRoutingKey"),
                Mutant.of("node with a restored namesake reports empty", TOPIC, "the others start without its data")
                        .patch("core/bootstrap/Bootstrap.java", "if (heldBack != null) {", "if (to.isEmpty()) {")
                        .caughtByUnitTest("io.murmuration.core.bootstrap.BootstrapTest#"
                                + "aNodeThatIsHeldBackTakesNoPartInABootstrap"),
                Mutant.of("bootstrap beside a restored namesake", TOPIC, "a service starts without its data")
                        .patch("core/bootstrap/Bootstrap.java", "&& heldBack == null", "")
                        .caughtByUnitTest("io.murmuration.core.bootstrap.BootstrapTest#"
                                + "aNodeThatIsHeldBackTakesNoPartInABootstrap"));
    }
}
