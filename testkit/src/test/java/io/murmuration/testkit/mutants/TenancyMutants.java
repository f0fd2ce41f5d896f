package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.tenancy.SharedLimit;
import java.util.List;

/** Limits that do not tell partitions apart, so that a quiet tenant pays for a noisy one. */
final class TenancyMutants {
    private static final String ACCOUNTS = "core/apply/leader/KeyAccounts.java";
    private static final String SHARES_KEYS = "!state.rules().sharesKeys()";
    private static final String BACKLOG = "core/apply/leader/BacklogCheck.java";
    private static final String ADMITS = "why == null || (ofTotal && shares.admitsEffectsOf(change))";
    private static final String WAITERS = "core/wait/WaiterTable.java";
    private static final String EVICTS = "partition != null && port.evictFor(limit, partition, amount)";

    private TenancyMutants() {}

    static List<Mutant> all() {
        return List.of(
                of("the oldest key of any partition is evicted", "a retry pays twice", SharedLimit.KEYS)
                        .patch(ACCOUNTS, SHARES_KEYS, "true"),
                of("the oldest reply of any partition is evicted", "a retry has no answer", SharedLimit.REPLIES)
                        .patch(ACCOUNTS, SHARES_KEYS, "true"),
                of("full keys refuse every partition", "a first key is refused", SharedLimit.REFUSED_KEYS)
                        .patch(ACCOUNTS, SHARES_KEYS, "true"),
                of("a full backlog refuses every partition", "a first effect is refused", SharedLimit.EFFECTS)
                        .patch(BACKLOG, ADMITS, "why == null"),
                of("large effects refuse every partition", "a small effect is refused", SharedLimit.EFFECT_BYTES)
                        .patch(BACKLOG, ADMITS, "why == null"),
                of("a full backlog holds the timers of every partition", "a timer never fires", SharedLimit.EFFECTS)
                        .patch(BACKLOG, "!shares.admitsEffectsOf(change)", "true"),
                of(
                                "large partitions use up the backlog's reserve",
                                "a first effect is refused",
                                SharedLimit.EFFECT_BYTES)
                        .patch(
                                "core/apply/leader/PartitionShares.java",
                                "levelled.bytes(), next.bytes()",
                                "effects().bytes(), next.bytes()"),
                of(
                                "the first partitions use up the keys' reserve",
                                "a small tenant is refused",
                                SharedLimit.REFUSED_KEYS)
                        .patch(
                                "core/apply/tables/IdempotencyKeys.java",
                                "limitBytes / 2 + limitBytes;",
                                "limitBytes / 4 * 3;")
                        .patch(ACCOUNTS, "6 * own.keyBytes()", "2 * own.keyBytes()")
                        .from(3),
                of("partitions share scoped effect keys", "an effect waits for another tenant", SharedLimit.EFFECT_KEY)
                        .patch(
                                "machine/internal/Kinds.java",
                                "partitions.effectPrefix(entity) + emit.key()",
                                "emit.key()"),
                of("the first waiters keep their places", "a first wait is refused", SharedLimit.WAITERS)
                        .patch(WAITERS, EVICTS, "false"),
                of("the first waiters keep their memory", "a small wait is refused", SharedLimit.WAITER_BYTES)
                        .patch(WAITERS, EVICTS, "false"),
                of("the first streams keep their slots", "a first stream is refused", SharedLimit.STREAMS)
                        .patch(
                                "machine/internal/FairShare.java",
                                "partitions.evictFor(group, partition, 1)",
                                "List.of()"));
    }

    private static Mutant of(String name, String breaks, SharedLimit limit) {
        return Mutant.of(name, "quiet tenant", breaks)
                .withFaults(SimulatorTrial.TENANCY + limit)
                .caughtBy("QUIET_TENANT");
    }
}
