package io.murmuration.sharding.node;

import io.murmuration.GroupChange;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.sharding.routing.GroupSlot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The {@link Replicas} behind a node's slots. It follows each one's {@code watchGroup}. Thread-safe. */
final class SlotReplicas implements Replicas {
    private static final int RESUMES_AT_ONCE = 32;

    private final ActorSystem<?> system;
    private final IntFunction<GroupSlot> slots;
    private final Runnable changed;
    private final Map<Integer, Watched> watched = new ConcurrentHashMap<>();

    private static final class Watched {
        private final Replica<?> replica;
        private volatile @Nullable GroupChange view;

        Watched(Replica<?> replica) {
            this.replica = replica;
        }
    }

    SlotReplicas(ActorSystem<?> system, IntFunction<GroupSlot> slots, Runnable changed) {
        this.system = system;
        this.slots = slots;
        this.changed = changed;
    }

    /** Starts the stored replicas of some groups, and blocks until they run. One failure does not stop the others. */
    void resume(int from, int until, BooleanSupplier stopped) {
        RuntimeException failure = null;
        for (int first = from; first < until && !stopped.getAsBoolean(); first += RESUMES_AT_ONCE) {
            CompletableFuture<?>[] batch = IntStream.range(first, Math.min(until, first + RESUMES_AT_ONCE))
                    .mapToObj(shard ->
                            watching(shard, slots.apply(shard).resume()).toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new);
            try {
                CompletableFuture.allOf(batch).join();
            } catch (CompletionException failed) {
                failure = failed;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Starts a replica that follows {@code murmuration.members} and {@code murmuration.found}. */
    CompletionStage<Void> start(int shard) {
        return watching(shard, slots.apply(shard).start());
    }

    @Override
    public Set<Integer> running() {
        watched.forEach((shard, known) -> {
            if (slots.apply(shard).replica() != known.replica) {
                watch(shard);
            }
        });
        return Set.copyOf(watched.keySet());
    }

    @Override
    public @Nullable GroupChange view(int shard) {
        Watched known = watched.get(shard);
        return known == null ? null : known.view;
    }

    @Override
    public Map<Integer, Status> statuses(Collection<Integer> shards) {
        Map<Integer, Status> answers = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> asked = new ArrayList<>();
        for (int shard : shards) {
            Replica<?> replica = slots.apply(shard).replica();
            if (replica != null) {
                asked.add(replica.status()
                        .thenAccept(status -> answers.put(shard, status))
                        .exceptionally(stopped -> null)
                        .toCompletableFuture());
            }
        }
        asked.forEach(CompletableFuture::join);
        return answers;
    }

    @Override
    public CompletionStage<Void> join(int shard) {
        return watching(shard, slots.apply(shard).join());
    }

    @Override
    public CompletionStage<Void> create(int shard, List<String> members) {
        return watching(shard, slots.apply(shard).create(members));
    }

    @Override
    public CompletionStage<Void> erase(int shard, boolean force) {
        return watching(shard, slots.apply(shard).erase(force));
    }

    private <T> CompletionStage<T> watching(int shard, CompletionStage<T> change) {
        return change.whenComplete((done, failure) -> watch(shard));
    }

    /** The stream ends when its replica stops. */
    private synchronized void watch(int shard) {
        Replica<?> replica = slots.apply(shard).replica();
        Watched known = watched.get(shard);
        if (replica == null) {
            watched.remove(shard);
        } else if (known == null || known.replica != replica) {
            Watched next = new Watched(replica);
            watched.put(shard, next);
            var unused = replica.watchGroup()
                    .runForeach(
                            view -> {
                                next.view = view;
                                changed.run();
                            },
                            system);
        }
    }
}
