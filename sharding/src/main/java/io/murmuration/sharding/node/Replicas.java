package io.murmuration.sharding.node;

import io.murmuration.GroupChange;
import io.murmuration.Replica;
import io.murmuration.sharding.placement.ReportedConfiguration;
import io.murmuration.sharding.routing.GroupSlot;
import io.murmuration.spi.GroupHost;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** This node's replicas of one service, by shard number. It follows each one's leader and members. Thread-safe. */
final class Replicas {
    private static final int RESUMES_AT_ONCE = 32;
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(1);

    private final GroupHost groups;
    private final IntFunction<GroupSlot> slots;
    private final Runnable changed;
    private final Map<Integer, Watched> watched = new ConcurrentSkipListMap<>();

    private static final class Watched {
        private final Replica<?> replica;
        private volatile @Nullable GroupChange view;

        Watched(Replica<?> replica) {
            this.replica = replica;
        }
    }

    Replicas(GroupHost groups, IntFunction<GroupSlot> slots, Runnable changed) {
        this.groups = groups;
        this.slots = slots;
        this.changed = changed;
    }

    /** Starts the stored replicas of some groups. One failure does not stop the others. */
    CompletionStage<Void> resume(int from, int until, BooleanSupplier stopped) {
        if (from >= until || stopped.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> batch = CompletableFuture.allOf(IntStream.range(
                        from, Math.min(until, from + RESUMES_AT_ONCE))
                .mapToObj(shard -> watching(shard, slots.apply(shard).resume()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
        return batch.exceptionally(failure -> null)
                .thenCompose(ended -> resume(from + RESUMES_AT_ONCE, until, stopped))
                .thenCompose(rest -> batch);
    }

    /** Starts a replica that follows {@code murmuration.members} and {@code murmuration.bootstrap-mode}. */
    CompletionStage<Void> start(int shard, boolean grows) {
        GroupSlot slot = slots.apply(shard);
        return watching(shard, grows ? slot.startGrowing() : slot.start());
    }

    CompletionStage<Boolean> stopIfEmpty(int shard) {
        return watching(shard, slots.apply(shard).stopIfEmpty());
    }

    /** The groups that have a running replica, in order. */
    @SuppressWarnings("ReferenceEquality") // another object is another replica
    Set<Integer> running() {
        watched.forEach((shard, known) -> {
            if (slots.apply(shard).replica() != known.replica) {
                watch(shard);
            }
        });
        return new TreeSet<>(watched.keySet());
    }

    /** The leader and members as a replica last saw them, or null. It costs no message. */
    @Nullable
    GroupChange view(int shard) {
        Watched known = watched.get(shard);
        return known == null ? null : known.view;
    }

    /**
     * Asks replicas about themselves, and omits those that do not answer.
     *
     * @param confirm selects those that first try a linearizable read
     */
    CompletionStage<Map<Integer, Inspection>> inspect(Collection<Integer> shards, IntPredicate confirm) {
        Map<Integer, Inspection> answers = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(shards.stream()
                        .map(shard -> inspect(shard, confirm.test(shard), answers))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answers);
    }

    private CompletableFuture<Void> inspect(int shard, boolean confirm, Map<Integer, Inspection> answers) {
        Replica<?> replica = slots.apply(shard).replica();
        if (replica == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletionStage<Boolean> read = confirm
                ? replica.readIndexed(state -> true, CONFIRM_TIMEOUT).handle((value, failure) -> failure == null)
                : CompletableFuture.completedFuture(false);
        // A replica announces its ancestry before it participates, so the status must be the older of the two.
        return read.thenCompose(confirmed -> replica.status()
                        .thenCompose(status -> groups.ancestry(replica)
                                .thenAccept(
                                        ancestry -> answers.put(shard, new Inspection(status, ancestry, confirmed)))))
                .exceptionally(stopped -> null)
                .toCompletableFuture();
    }

    CompletionStage<Void> join(int shard) {
        return watching(shard, slots.apply(shard).join());
    }

    CompletionStage<Void> create(int shard, List<String> members) {
        return watching(shard, slots.apply(shard).create(members));
    }

    /** Without force, fails unless the replica itself knows that it is no member. */
    CompletionStage<Void> erase(int shard, boolean force) {
        return watching(shard, slots.apply(shard).erase(force));
    }

    /** Halts the replica if it belongs to the group with this id. */
    void halt(int shard, String groupId, ReportedConfiguration successor) {
        Replica<?> replica = slots.apply(shard).replica();
        if (replica != null) {
            groups.supersede(replica, groupId, successor.groupId(), successor.voters());
        }
    }

    private <T> CompletionStage<T> watching(int shard, CompletionStage<T> change) {
        return change.whenComplete((done, failure) -> watch(shard));
    }

    @SuppressWarnings("ReferenceEquality") // another object is another replica
    private synchronized void watch(int shard) {
        Replica<?> replica = slots.apply(shard).replica();
        Watched known = watched.get(shard);
        if (replica == null) {
            watched.remove(shard);
        } else if (known == null || known.replica != replica) {
            Watched next = new Watched(replica);
            watched.put(shard, next);
            groups.watch(replica, view -> {
                next.view = view;
                changed.run();
            });
        }
    }
}
