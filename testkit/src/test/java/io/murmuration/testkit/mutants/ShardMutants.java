package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in sharded services. */
final class ShardMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("page lacks the slowest shard", "entities", "a page omits entities")
                    .patch("sharding/page/PageRead.java", "last = parts.size() ==", "last = parts.size() + 1 ==")
                    .withShardedEntities("LOSS")
                    .caughtBy(Invariant.TRUE_READ),
            Mutant.of("one replica skips commands", "applying", "the replicas of a shard have different histories")
                    .patch(
                            "core/apply/AppliedState.java",
                            "PreparedEntry.of(entry, this)",
                            "PreparedEntry.of(blueprint.self().node().equals(\"n2\") && entry.index() % 8 == 0"
                                    + " && entry.payload() instanceof io.murmuration.core.model.Payload.Proposed"
                                    + " ? new Entry(entry.id(), entry.timeMillis(),"
                                    + " new io.murmuration.core.model.Payload.NoOp())"
                                    + " : entry, this)")
                    .withShards("LOSS")
                    .caughtBy(Invariant.ONE_HISTORY),
            Mutant.of(
                            "numbering named by its term alone",
                            "sent commands",
                            "a term that is used twice repeats its numbers")
                    .patch("sharding/shard/Sent.java", "mix(mix(meta.index()) ^ meta.stamp())", "0")
                    .withShards("RESTORE_FROM_COPY")
                    .caughtBy(Invariant.SENT_ONCE),
            Mutant.of("receiver names an earlier entry", "sources of entries", "a cut keeps a credit without its debit")
                    .patch(
                            "actor/driver/EffectRunner.java",
                            "effect.index(), attempt.origin()",
                            "effect.index() - 1, attempt.origin()")
                    .withShards("LOSS")
                    .caughtBy(Invariant.TRUE_SOURCE),
            Mutant.of(
                            "second process of a name acts",
                            "the agent's guards",
                            "an empty process evicts the node with the data")
                    .patch("sharding/node/ServiceNode.java", "if (nameGuard.standsBy(began)) {", "if (began == 0) {")
                    .withShards("SECOND_PROCESS", "CRASH")
                    .caughtBy(Invariant.NAMESAKE_KEEPS_REPLICAS),
            Mutant.of(
                            "rolled-back shard never adopted",
                            "fencing of shards",
                            "the map keeps the members of a lost history")
                    .patch(
                            "sharding/node/LeaderReports.java",
                            "if (replica.confirmed() && isRewound(",
                            "if (seen == null && isRewound(")
                    .withShards("RESTORE_FROM_COPY", "CHANGE_MEMBERS")
                    .caughtBy(Invariant.PLACEMENT_SETTLES),
            Mutant.of("erased replica fails its waiters", "waiting", "a wait does not survive a recovery")
                    .patch("sharding/routing/RoutedWait.java", "&& !routes.isClosed()", "&& false")
                    .withWaiters("LOST_MAJORITY")
                    .caughtBy(Invariant.TRUE_WAIT),
            Mutant.of("only the first index wakes", "waiting", "later changes wait for the periodic read")
                    .patch(
                            "core/wait/LocalSweeps.java",
                            "if (number == awaiting) { awaiting = NONE;",
                            "if (number == awaiting) { awaiting = -1;")
                    .withWaiters("LOSS")
                    .caughtBy(Invariant.WAITERS_WAKE));

    private ShardMutants() {}
}
