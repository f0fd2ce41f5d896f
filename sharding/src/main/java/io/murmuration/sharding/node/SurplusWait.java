package io.murmuration.sharding.node;

import io.murmuration.DeclinedException;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ShardEntry;
import io.murmuration.sharding.routing.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Waits for the replicas that a purge does not reach, because they are no longer members, to be erased. */
record SurplusWait(PlacementGroup group, Scheduler scheduler, long deadline, CompletableFuture<Boolean> erased) {
    private static final long POLL_NANOS = 200_000_000;

    static CompletionStage<?> start(PlacementGroup group, Scheduler scheduler, Duration timeout) {
        SurplusWait wait =
                new SurplusWait(group, scheduler, scheduler.nanos() + timeout.toNanos(), new CompletableFuture<>());
        wait.poll();
        return wait.erased();
    }

    private void poll() {
        group.read(Duration.ofNanos(Math.max(1, deadline - scheduler.nanos())), false)
                .whenComplete((map, failure) -> {
                    List<Integer> shards = failure != null ? List.of() : unsettled(map);
                    if (failure != null) {
                        erased.completeExceptionally(failure);
                    } else if (shards.isEmpty()) {
                        erased.complete(true);
                    } else if (deadline - scheduler.nanos() > 2 * POLL_NANOS) {
                        var _ = scheduler.schedule(POLL_NANOS, this::poll);
                    } else {
                        erased.completeExceptionally(new DeclinedException(
                                "The purge has not finished in time, because replicas of the shards " + shards
                                        + " are still moving. See murmuration shards, and purge again."));
                    }
                });
    }

    private static List<Integer> unsettled(PlacementMap map) {
        return map.shards().values().stream()
                .filter(shard -> shard.number() != PlacementMap.PLACEMENT
                        && shard.holders().stream().anyMatch(node -> map.isAlive(node) && shard.isMoving(node, false)))
                .map(ShardEntry::number)
                .limit(10)
                .toList();
    }
}
