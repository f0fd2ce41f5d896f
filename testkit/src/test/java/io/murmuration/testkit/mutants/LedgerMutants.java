package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that the seeds of the simulator's ledger must find. */
final class LedgerMutants {
    private static final String SOURCE = "ledger";
    private static final String FOLD = "machine/EntityFold.java";
    private static final String GROUP = SimulatorTrial.LEDGER + "LOSS";
    private static final String SERVICE = SimulatorTrial.SHARDS + GROUP;

    private LedgerMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("ledger transfer half applied", SOURCE, "a trial balance is not zero")
                        .patch(FOLD, "rows.rollBackTo(state);", "")
                        .withFaults(GROUP)
                        .caughtBy("ATOMIC"),
                Mutant.of("ledger shard ignores a rejected leg", SOURCE, "a trial balance is not zero")
                        .patch(FOLD, "null : calls.rejection()", "null : null")
                        .withFaults(SERVICE)
                        .caughtBy("ATOMIC"),
                Mutant.of("ledger reuses the step of a tried leg", SOURCE, "two folds get one id")
                        .patch("machine/internal/Calls.java", "if (tried) {", "if (tried) { root.steps--;")
                        .withFaults(GROUP)
                        .caughtBy("ATOMIC"),
                Mutant.of("ledger shard gives up after a tried leg", SOURCE, "a valid transfer is rejected")
                        .patch("machine/internal/Calls.java", "if (tried) {", "if (false) {")
                        .withFaults(SERVICE)
                        .caughtBy("ATOMIC"),
                Mutant.of("ledger timer under the calling kind", SOURCE, "an account cannot cancel its timer")
                        .patch(
                                FOLD,
                                "TimerKey.prefix(kind.name(), key)",
                                "TimerKey.prefix(meta.step() > 0 ? \"journals\" : kind.name(), key)")
                        .withFaults(GROUP)
                        .caughtBy("ATOMIC"),
                Mutant.of("ledger effect under the calling entity", SOURCE, "an export names the wrong owner")
                        .patch("core/apply/ManagedTables.java", "rows.emittedBy(called);", "")
                        .withFaults(GROUP)
                        .caughtBy("ATOMIC"),
                Mutant.of("ledger leg without its caller", SOURCE, "a statement names no caller")
                        .patch("machine/internal/Calls.java", "meta.caller(),", "null,")
                        .withFaults(GROUP)
                        .caughtBy("ATOMIC"),
                Mutant.of("ledger routed by the whole key", SOURCE, "an account exists in two shards")
                        .patch("sharding/ShardedGroup.java", "partitions.ofKey(key), shards()", "key, shards()")
                        .withFaults(SERVICE)
                        .caughtBy("TRUE_READ", "LAW"),
                Mutant.of("ledger page leaves its partition", SOURCE, "a tenant reads the rows of another")
                        .patch("machine/internal/PageScan.java", "if (partition == null) {", "if (true) {")
                        .withFaults(GROUP)
                        .caughtBy("TRUE_READ"),
                Mutant.of(
                                "ledger seeds reach the longer tail",
                                SOURCE,
                                "a leader fails once it keeps one for a follower")
                        .patch(
                                "core/log/LogMemoryPolicy.java",
                                "tailFor(lagging)",
                                "(Math.min(settings.tailBytesMax(), tailFor(lagging)) > share / 4"
                                        + " ? Math.negateExact(Long.MIN_VALUE) : 0)")
                        .withFaults(SimulatorTrial.LEDGER + "SCARCE_MEMORY,CRASH,CUT")
                        .from(53)
                        .caughtBy("CORE"));
    }
}
