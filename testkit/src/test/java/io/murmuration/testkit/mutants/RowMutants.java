package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the timers, effects and idempotency keys that are rows. */
final class RowMutants {
    private static final String SOURCE = "entities";
    private static final String ON_DISK = "io.murmuration.testkit.sim.node.PendingRowsTest#";
    private static final String KEYS = "core/apply/rows/RowKeys.java";
    private static final String KEY_READS = "io.murmuration.testkit.sim.node.KeyReadsTest#";
    private static final String PARTITION_KEYS = "io.murmuration.testkit.sim.node.PartitionKeysTest#";

    private RowMutants() {}

    static List<Mutant> stored() {
        return List.of(
                Mutant.of("earlier timer row missed", SOURCE, "a timer fires late")
                        .patch(
                                "core/apply/rows/TimerList.java",
                                "!beyond || earliest.size() == count",
                                "beyond && earliest.size() == count")
                        .withEntities("LOSS")
                        .caughtBy("TIMER_ONCE", "TABLE_INTACT"),
                Mutant.of("key rows restart at position 0", SOURCE, "a restart overwrites keys")
                        .patch(KEYS, "end = counters.end();", "")
                        .withEntities("CRASH")
                        .caughtBy("MANAGED_STATE", "TABLE_INTACT", "KEY_ONCE", "SAME_STATE", "LOGGED_RESULT")
                        .from(3),
                Mutant.of("expired key row still counts", SOURCE, "a new command is taken for a retry")
                        .patch(KEYS, " && usedMillis >= retainedSinceMillis", "")
                        .withEntities("LOSS")
                        .caughtBy("MANAGED_STATE"),
                Mutant.of("key row rewritten after its scan", SOURCE, "a retry is applied twice")
                        .patch(KEYS, "oldest.rewritten(new Row(row.key(), value));", "")
                        .caughtByUnitTest(KEY_READS + "aKeyThatIsUsedAgainBeforeItsRowsAreDeletedOutlivesThem"),
                Mutant.of("keys read ahead beyond the share", SOURCE, "many groups exhaust the heap")
                        .patch("core/apply/rows/OldestKeys.java", "heapBytes < heapBytesMax", "true")
                        .caughtByUnitTest(KEY_READS + "manyGroupsReadFewerKeysAhead"),
                Mutant.of("scanned key rows confused", SOURCE, "expiry deletes another key")
                        .patch("core/apply/rows/OldestKeys.java", "? ahead.get(index)", "? ahead.get(ahead.size() - 1)")
                        .withEntities("CRASH")
                        .caughtBy("MANAGED_STATE", "TABLE_INTACT", "KEY_ONCE", "SAME_STATE", "LOGGED_RESULT"),
                Mutant.of("key rows dropped despite refusal", SOURCE, "a retry is applied twice")
                        .patch("core/apply/leader/Admission.java", "bytesMax <= 0", "bytesMax >= 0")
                        .withEntities("LOSS")
                        .caughtBy("KEY_ONCE")
                        .from(10),
                Mutant.of("smallest partition loses its keys", SOURCE, "a quiet tenant's retry is applied twice")
                        .patch(
                                "core/apply/rows/PartitionRanking.java",
                                "Long.MAX_VALUE - rounded(bytes)",
                                "rounded(bytes)")
                        .withFaults(SimulatorTrial.LEDGER + "LOSS")
                        .caughtBy("MANAGED_STATE", "KEY_ONCE")
                        .from(2),
                Mutant.of("small partition pays for others", SOURCE, "its newest key is dropped at once")
                        .patch("machine/internal/PartitionUsage.java", "own > total / SMALL_PARTS", "own > 0")
                        .caughtByUnitTest(PARTITION_KEYS + "amongSmallPartitionsNoneIsNamedAndTheOldestKeyGivesTheAge"),
                Mutant.of("evicted keys forgotten by a restart", SOURCE, "expiry meets a missing row")
                        .patch(KEYS, "counters.partitions().gapBytes()", "0")
                        .caughtByUnitTest(PARTITION_KEYS + "theOldestKeysOutlastEveryKindOfNoise"),
                Mutant.of("failed command has no partition", SOURCE, "one tenant's failures evict another's")
                        .patch(
                                "core/apply/leader/SpeculativeState.java",
                                "payloadFor(next.entry().payload(),",
                                "payloadFor(entry.payload(),")
                        .caughtByUnitTest(PARTITION_KEYS + "theOldestKeysOutlastEveryKindOfNoise"),
                Mutant.of("replies evicted across partitions", SOURCE, "a quiet tenant's retry gets no reply")
                        .patch(
                                KEYS,
                                "if (partitioned) {\n            evictRepliesByPartition",
                                "if (false) {\n            evictRepliesByPartition")
                        .caughtByUnitTest(PARTITION_KEYS + "largeRepliesEvictOnlyThoseOfTheirPartition"),
                Mutant.of("largest partition takes the reserve", SOURCE, "a quiet tenant is refused")
                        .patch("core/apply/leader/KeyAccounts.java", "6 * own.keyBytes() <= free", "0 <= free")
                        .caughtByUnitTest(PARTITION_KEYS + "onlyLargePartitionsAreRefusedAndLearnNothingAboutOthers"),
                Mutant.of("keys not moved to rows", SOURCE, "a retry after the upgrade is applied twice")
                        .patch("core/apply/ManagedTables.java", "drain(oldKeys, ((RowKeys) keys)::adopt);", "")
                        .caughtByUnitTest(ON_DISK + "theActivationMovesEverythingAndRepeatsNoDelivery"));
    }

    static List<Mutant> leading() {
        return List.of(
                Mutant.of("expired key row logged as absent", SOURCE, "its deletion takes the key's next use along")
                        .patch(KEYS, "return absent.equals(spellings);", "return true;")
                        .caughtByUnitTest(KEY_READS + "aKeyThatIsUsedAgainBeforeItsRowsAreDeletedOutlivesThem"),
                Mutant.of("key row expired by a postponed entry", SOURCE, "a retry is applied twice")
                        .patch("core/apply/leader/DryRuns.java", "postponedMillis = entry.timeMillis();", "")
                        .caughtByUnitTest(KEY_READS + "aPostponedCommandExpiresNoKeyForOneWithAnEarlierTimestamp"),
                Mutant.of("key rows raised for a silent member", SOURCE, "a member in the heap runs out of it")
                        .patch(
                                "core/apply/leader/KeyRetention.java",
                                "getOrDefault(member, loggedBytes)",
                                "getOrDefault(member, BYTES_MAX)")
                        .caughtByUnitTest(ON_DISK + "theLimitOfKeysIsRaisedOnlyWhileAllMembersUseTheDisk"),
                Mutant.of("key rows raised by a stale report", SOURCE, "keys fill a member's heap")
                        .patch("core/apply/leader/KeyRetention.java", "bytes -> bytes > logged", "bytes -> false")
                        .caughtByUnitTest(ON_DISK + "aReportFromAnEarlierTermDoesNotRaiseTheLimitOfKeys"),
                Mutant.of("key rows lowered for a silent member", SOURCE, "an outage drops keys")
                        .patch(
                                "core/apply/leader/KeyRetention.java",
                                "getOrDefault(member, loggedBytes)",
                                "getOrDefault(member, 0L)")
                        .caughtByUnitTest(ON_DISK + "theLimitOfKeysIsRaisedOnlyWhileAllMembersUseTheDisk"),
                Mutant.of("failed effect row not found again", SOURCE, "an effect is never delivered")
                        .patch(
                                "core/apply/leader/DeliveryWindow.java",
                                "scanAllAt = Deadline.earlier(scanAllAt, time);",
                                "")
                        .caughtByUnitTest(ON_DISK + "failingEffectsStayOnDiskAndHoldUpNoOthers"),
                Mutant.of("idle destination keeps its window", SOURCE, "one fan-out slows all later effects")
                        .patch("core/apply/leader/DeliveryWindow.java", "each.keys + each.failing == 0", "false")
                        .caughtByUnitTest(ON_DISK + "aDestinationWithoutEffectsLeavesItsPartOfTheWindowToTheOthers"),
                Mutant.of("parked timer row not found again", SOURCE, "a timer never fires")
                        .patch("core/apply/leader/ResumeSchedule.java", "scansAgain |= !queues.contains(queue);", "")
                        .caughtByUnitTest(ON_DISK + "timersThatAreParkedForManyKeysAllFire"));
    }
}
