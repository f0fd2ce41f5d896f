package io.murmuration.sharding.node;

import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ReportedConfiguration;
import io.murmuration.sharding.placement.ShardEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Starts and erases this node's replicas in the background, one task per group at a time. Not thread-safe. */
final class ReplicaTasks {
    private static final int TASKS_MAX = 64;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A replica that was removed while it was down needs a moment to learn of it, and refuses until then. */
    private static final int WARN_AT_FAILURE = 3;

    private final String node;
    private final Replicas replicas;
    private final IntFunction<String> groups;
    private final Runnable ended;
    private final Logger log;
    private final long settleNanos;
    private final Map<Integer, CompletableFuture<Void>> active = new HashMap<>();
    private final Map<Integer, Retry> retries = new HashMap<>();

    /** The groups that this process has asked to create, which need not be asked again while they run. */
    private final Set<Integer> created = new HashSet<>();

    /** Since when the map has released a replica, and has shown a quorum of the group on other nodes. */
    private final Map<Integer, Long> releasedSince = new HashMap<>();

    private record Retry(int failures, long at) {}

    ReplicaTasks(NodeContext context, Replicas replicas, IntFunction<String> groups, Runnable ended) {
        this.node = context.settings().node();
        this.log = context.log();
        this.settleNanos = context.settings().settle().toNanos();
        this.replicas = replicas;
        this.groups = groups;
        this.ended = ended;
    }

    /** Collects the tasks that have ended. Call it before reading which replicas run. */
    void collect(long now) {
        for (int shard : List.copyOf(active.keySet())) {
            CompletableFuture<Void> task = Objects.requireNonNull(active.get(shard));
            if (!task.isDone()) {
                continue;
            }
            active.remove(shard);
            Retry earlier = retries.remove(shard);
            Throwable failure = task.handle((done, thrown) -> thrown).join();
            if (failure != null) {
                int failures = earlier == null ? 1 : earlier.failures() + 1;
                retries.put(shard, new Retry(failures, now + RETRY_NANOS));
                created.remove(shard);
                if (failures == WARN_AT_FAILURE) {
                    log.warn(
                            "[{}/{}] cannot start or erase this replica, and keeps trying ({})",
                            groups.apply(shard),
                            node,
                            Failures.message(failure));
                }
            }
        }
    }

    boolean isActive(int shard) {
        return active.containsKey(shard);
    }

    /** Does what a group's entry, which must come from a linearizable read in this round, asks of this node. */
    void follow(PlacementMap map, ShardEntry shard, boolean running, @Nullable Inspection replica, long now) {
        int number = shard.number();
        if (running && shard.releases(node) && Succession.hasQuorum(shard, map::isAlive)) {
            releasedSince.putIfAbsent(number, now);
        } else {
            releasedSince.remove(number);
        }
        Retry retry = retries.get(number);
        if (isActive(number) || active.size() >= TASKS_MAX || (retry != null && now - retry.at() < 0)) {
            return;
        }
        if (shard.initial().contains(node)) {
            if (created.add(number) || !running) {
                begin(number, replicas.create(number, shard.initial()));
            }
        } else if (shard.needs(node) && !running) {
            begin(number, replicas.join(number));
        } else if (shard.releases(node) && running) {
            begin(number, erase(shard, replica, retry != null, now));
        } else {
            retries.remove(number);
        }
    }

    private CompletionStage<Void> erase(ShardEntry shard, @Nullable Inspection replica, boolean retry, long now) {
        String group = groups.apply(shard.number());
        ReportedConfiguration excluding = Objects.requireNonNull(shard.configuration());
        if (replica == null || replica.status().replicaRole() == ReplicaRole.RECOVERING) {
            return CompletableFuture.failedFuture(new IllegalStateException("It has not reported what it holds."));
        }
        Status status = replica.status();
        boolean otherGroup = !status.groupId().isEmpty() && !status.groupId().equals(excluding.groupId());
        // One that waits reports the id of whichever group it has found.
        if ((otherGroup && status.replicaRole() != ReplicaRole.WAITING) || replica.isHalted()) {
            return CompletableFuture.failedFuture(new IllegalStateException("It may hold commands that the current"
                    + " members lack. Once you no longer need it, run \"murmuration erase --group " + group
                    + " --confirm " + group + "\" with this node's URL."));
        }
        if (!retry) {
            String why = status.replicaRole().isStarting()
                    ? "it has not joined the group, and is not needed there"
                    : "it is no longer a member";
            log.info("[{}/{}] erasing this replica ({})", group, node, why);
        }
        // After a rollback the reported voters may have nothing, and the map needs time to show that.
        boolean settled = now - releasedSince.getOrDefault(shard.number(), now) >= settleNanos;
        return replicas.erase(shard.number(), retry && settled && missedItsRemoval(replica, excluding));
    }

    /**
     * Whether a replica that refuses to be erased knows nothing later than the configuration that excludes it. It would
     * have to catch up with the log to become a voter again.
     */
    private static boolean missedItsRemoval(Inspection replica, ReportedConfiguration excluding) {
        Status status = replica.status();
        // One that has not joined refuses only because it holds a restored backup.
        return !Set.of(ReplicaRole.STALLED, ReplicaRole.STOPPED, ReplicaRole.BOOTSTRAPPING, ReplicaRole.WAITING)
                        .contains(status.replicaRole())
                && !(replica.votes() && status.leader() != null)
                && status.groupId().equals(excluding.groupId())
                && (status.last() <= excluding.index() || status.term() < excluding.term());
    }

    private void begin(int shard, CompletionStage<Void> task) {
        CompletableFuture<Void> result = task.toCompletableFuture();
        active.put(shard, result);
        var _ = result.whenComplete((done, failure) -> ended.run());
    }
}
