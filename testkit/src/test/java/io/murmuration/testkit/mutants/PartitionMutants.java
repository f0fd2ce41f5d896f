package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs that split a partition, or let one see another. */
final class PartitionMutants {
    private static final String SOURCE = "partitions";
    private static final String RANGES = "io.murmuration.machine.PartitionsTest#";
    private static final String LEVELS = "io.murmuration.core.log.FeatureActivationTest#";
    private static final String USERS = "io.murmuration.testkit.sim.node.PartitionedUsersTest#";

    private static final String SHARES = "io.murmuration.testkit.sim.node.PartitionedEffectsTest#";
    private static final String DELIVERIES = "core/apply/leader/Deliveries.java";

    private PartitionMutants() {}

    static List<Mutant> all() {
        return Stream.concat(ofKeys().stream(), ofEffects().stream()).toList();
    }

    private static List<Mutant> ofEffects() {
        return List.of(
                Mutant.of("backlog without a reserve", SOURCE, "one tenant's outage refuses the commands of all")
                        .patch(
                                "core/apply/leader/BacklogCheck.java",
                                " || (ofTotal && shares.admitsEffectsOf(change))",
                                "")
                        .caughtByUnitTest(SHARES + "thePartitionsThatFillTheBacklogAreRefusedAlone"),
                Mutant.of("backlog takes the memory of idempotency keys", SOURCE, "a quiet tenant pays twice")
                        .patch("core/apply/leader/PartitionShares.java", "room.get().free() / 2", "4L << 20")
                        .caughtByUnitTest(SHARES + "theLargestBacklogIsRefusedBeforeAnotherPartitionLosesItsKeys"),
                Mutant.of("large partition uses the backlog's reserve", SOURCE, "the backlog has no bound")
                        .patch("core/apply/leader/PartitionShares.java", "own.count() + added.count(),", "0,")
                        .withFaults(SimulatorTrial.LEDGER + "UNRELIABLE_RECEIVER")
                        .caughtBy("BACKLOG_BOUND")
                        .from(46),
                Mutant.of("reserve ignores the size of a change", SOURCE, "each tenant adds a broadcast")
                        .patch(
                                "core/apply/leader/PartitionShares.java",
                                "own.bytes() + added.bytes()",
                                "own.bytes() + 1")
                        .caughtByUnitTest(SHARES + "aFullBacklogRefusesALargeFirstCommandOfAPartition"),
                Mutant.of("reserve is shared out in full", SOURCE, "the backlog reaches a multiple of its limit")
                        .patch("core/apply/leader/PartitionShares.java", "Math.sqrt(rank)", "1")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.BacklogBoundTest"
                                + "#tenantsThatEachTakeAllTheyCanStayWithinTheLimit"),
                Mutant.of("reserve goes by rank alone", SOURCE, "a healthy tenant is refused while it is empty")
                        .patch("core/apply/leader/PartitionShares.java", "OPEN_PART = 0.15", "OPEN_PART = 0")
                        .caughtByUnitTest("io.murmuration.testkit.sim.node.BacklogBoundTest"
                                + "#tenantsThatFillTheBacklogTogetherLeaveAnotherAboutAsMuchAsEachOfThemHolds"),
                Mutant.of("each delivery retries refused timers", SOURCE, "the leader fills its log")
                        .patch("core/apply/leader/ResumeSchedule.java", " && !isSearchPaused()", "")
                        .caughtByUnitTest(
                                SHARES + "timersThatEmitTooMuchForTheReserveWaitQuietlyAndHoldUpNoOtherPartition"),
                Mutant.of("delivered effect stays on its partition's count", SOURCE, "a quiet tenant is refused")
                        .patch("core/apply/rows/RowEffects.java", "charge(first, effect, -1);", "")
                        .caughtByUnitTest(SHARES + "thePartitionsThatFillTheBacklogAreRefusedAlone"),
                Mutant.of("parked timer awaits the whole backlog", SOURCE, "it waits for another tenant's receiver")
                        .patch(
                                "core/apply/leader/ResumeSchedule.java",
                                "? List.of() : forReserve()",
                                "? List.of() : List.of()")
                        .caughtByUnitTest(SHARES + "aTimerWaitsOnlyForItsOwnPartition"),
                Mutant.of("one partition takes all attempts", SOURCE, "its hanging handler delays all tenants")
                        .patch(DELIVERIES, "free > Math.max(1, max / 8)", "free > 0")
                        .caughtByUnitTest(SHARES + "attemptsThatHangLeaveRoomForOtherPartitions"),
                Mutant.of("sent commands leave in one line", SOURCE, "one tenant's bulk job delays all others")
                        .patch("core/apply/leader/Receivers.java", "Turns<>(partitionOf)", "Turns<>(any -> \"\")")
                        .caughtByUnitTest("io.murmuration.core.apply.leader.ReceiversTest"
                                + "#partitionsTakeTurnsAtAReceiverAndEachKeepsItsOrder"),
                Mutant.of("effect key not scoped", SOURCE, "an effect waits behind another tenant's")
                        .patch(
                                "machine/EntityFold.java",
                                "scoped.add(kinds.scoped(key, emit, rows.table()));",
                                "scoped.add(emit);")
                        .caughtByUnitTest(SHARES + "aSharedKeyIsReportedAndAScopedOneHoldsUpNobody"),
                Mutant.of("scoped key overtakes the plain one", SOURCE, "a deployment reorders a tenant's effects")
                        .patch(DELIVERIES, "head.attempts > 0 ? null : owners", "head.attempts >= 0 ? null : owners")
                        .caughtByUnitTest(SHARES + "aPartitionKeepsItsOrderWhenTheOptionChanges"));
    }

    private static List<Mutant> ofKeys() {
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
