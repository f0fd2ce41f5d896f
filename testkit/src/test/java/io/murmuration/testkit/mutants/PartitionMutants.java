package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that split a partition, or let one see another. */
final class PartitionMutants {
    private static final String SOURCE = "partitions";
    private static final String RANGES = "io.murmuration.machine.PartitionsTest#";
    private static final String LEVELS = "io.murmuration.core.log.FeatureActivationTest#";
    private static final String USERS = "io.murmuration.testkit.sim.node.PartitionedUsersTest#";

    private PartitionMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("shard chosen by the whole key", SOURCE, "a partition is split")
                        .patch("sharding/ShardedGroup.java", "partitions.ofKey(key)", "key")
                        .caughtByUnitTest(USERS + "aValueIsUniquePerPartitionWithAnyNumberOfShards"),
                Mutant.of(
                                "group name without the partition rule",
                                SOURCE,
                                "a client with another rule reaches the wrong shard")
                        .patch("sharding/ShardedGroup.java", " + partitions.suffix()", "")
                        .caughtByUnitTest(USERS + "theRuleIsPartOfTheGroupNamesAndTheIdentity"),
                Mutant.of("refused leader activates a level", SOURCE, "the node cannot be rolled back")
                        .patch("core/log/FeatureActivation.java", " && !state.holdsActivation()", "")
                        .caughtByUnitTest(LEVELS + "aLeaderActivatesOnlyAfterItsHold"),
                Mutant.of("refused follower confirms a level", SOURCE, "the node cannot be rolled back")
                        .patch("core/log/Follower.java", "state.holdsActivation()", "term < 0")
                        .caughtByUnitTest(LEVELS + "aFollowerWithAHoldConfirmsOnlyAGroupsFirstLevel"),
                Mutant.of("partition prefix without its end", SOURCE, "acme lists the rows of acme2")
                        .patch(
                                "machine/internal/IndexSpec.java",
                                "CellKeys.part(partitions.ofKey(key))",
                                "CellKeys.utf8(partitions.ofKey(key))")
                        .caughtByUnitTest(RANGES + "aRangeListsExactlyItsPartition"),
                Mutant.of("partition range begins at the bare key", SOURCE, "acme lists the entities of acme-2")
                        .patch(
                                "machine/internal/Partitions.java",
                                "range.from(), partition + separator",
                                "range.from(), partition")
                        .caughtByUnitTest(RANGES + "aKeyRangeIsConfinedOnlyIfAllItsKeysAre"),
                Mutant.of("fold reads any partition", SOURCE, "its result depends on the number of shards")
                        .patch(
                                "machine/internal/EntityRows.java",
                                "kinds.partitions().requireReadable(entity, partition);",
                                "")
                        .caughtByUnitTest(RANGES + "anEntityCannotReadAnotherPartition"),
                Mutant.of("event published into any partition", SOURCE, "another tenant receives it")
                        .patch("machine/internal/Partitions.java", "!separates(entity, key)", "true")
                        .caughtByUnitTest(RANGES + "anEventNeedsAKeyInThePartitionOfItsPublisher"),
                Mutant.of("partition scan ends among deleted rows", SOURCE, "a unique value is taken twice")
                        .patch("machine/internal/PageScan.java", "skipCounter = counter;", "")
                        .caughtByUnitTest(RANGES + "deletedRowsDoNotHideAValueFromAFold"));
    }
}
