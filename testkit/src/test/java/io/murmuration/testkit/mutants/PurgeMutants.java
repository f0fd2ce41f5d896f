package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs that let a purge succeed although a member still has old data. */
final class PurgeMutants {
    private static final String SOURCE = "purge";
    private static final String REPLICA = "actor/driver/ReplicaPurge.java";

    private PurgeMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("one member is enough", SOURCE, "the others keep their data")
                        .patch(
                                "core/client/PurgeCollector.java",
                                "confirmed.containsAll(members)",
                                "!confirmed.isEmpty()")
                        .withEntities("PURGE,LATEST_LEVEL,CUT")
                        .caughtBy("PURGED")
                        .from(7),
                Mutant.of("table is not compacted", SOURCE, "its files keep replaced rows")
                        .patch(REPLICA, "enter(Stage.COMPACT);", "enter(Stage.SNAPSHOT);")
                        .withEntities("PURGE,LATEST_LEVEL,LOSS")
                        .caughtBy("PURGED"),
                Mutant.of("log is not dropped", SOURCE, "its tail keeps old commands")
                        .patch(REPLICA, "enter(Stage.DROP);", "enter(Stage.RETIRE);")
                        .withEntities("PURGE,LATEST_LEVEL,LOSS")
                        .caughtBy("PURGED")
                        .from(2),
                Mutant.of("idle plain state does not tick", SOURCE, "its sessions keep their replies")
                        .patch("core/apply/leader/LeaderTasks.java", "|| state.expiry().needsTime()", "")
                        .caughtByUnitTest("io.murmuration.core.apply.LeaderTasksTest"
                                + "#aPurgeMakesAnIdlePlainStateTickUntilTheRepliesOfOtherSessionsCanBeErased"),
                Mutant.of("last shard is skipped", SOURCE, "its replicas keep their data")
                        .patch(
                                "data/Purge.java",
                                "shard >= access.shards()",
                                "shard >= Math.max(1, access.shards() - 1)")
                        .withShardedEntities("PURGE,LOSS")
                        .caughtBy("PURGED"),
                Mutant.of("moved replicas are not awaited", SOURCE, "their old nodes keep their data")
                        .patch(
                                "data/Purge.java",
                                "access.awaitErased(purge.left())",
                                "CompletableFuture.completedFuture(true)")
                        .caughtByUnitTest("io.murmuration.data.PurgePhasesTest"
                                + "#journalsAreRewrittenOnlyAfterMovedReplicasAreErased"));
    }
}
