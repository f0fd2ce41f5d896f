package io.murmuration.benchmarks.entities;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.benchmarks.CounterLoad;
import io.murmuration.benchmarks.features.WaitingNode;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A member or the client of {@link EntityBenchmark}. It handles one request at a time. */
public final class EntityNode {
    /** With its counter and the names of its components, an entity then has about 200 encoded bytes. */
    public static final int VALUE_BYTES = 184;

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int KEY_BASE = 1_000_000_000;
    private static final int FILL_IN_FLIGHT = 2_048;
    private static final Executor LATER = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    /** Values are cut from this text, so that they cost little to make and do not compress. */
    private static final String NOISE = noise();

    record Item(long writes, String value) {}

    record Put(String key, String value) implements Command<Long> {}

    record Writes(String key) implements Query<Long> {}

    private final GroupClient group;
    private final CompletionStage<Long> readyMillis;
    private final List<CompletableFuture<?>> parked = new ArrayList<>();

    private EntityNode(GroupClient group, long startNanos) {
        this.group = group;
        this.readyMillis = group.ready()
                .thenCompose(ready -> group.query(new Writes(key(0)), LONG))
                .thenApply(writes -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    private static StateMachine<Entities<Item>> machine() {
        return Entities.startingFrom(new Item(0, ""), Put.class, Put::key)
                .on(Put.class, (item, put, meta) -> Applied.of(new Item(item.writes() + 1, put.value()), item.writes()))
                .answering(Writes.class, Writes::key, (item, query) -> item.writes())
                .build(Writes.class);
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            boolean member = node.system().settings().config().getBoolean("murmuration.bootstrap.storage");
            long start = System.nanoTime();
            EntityNode self = new EntityNode(
                    member ? node.start(Group.of("items", machine())) : node.client("items", Put.class, Writes.class),
                    start);
            JvmChild.serve(request -> CompletableFuture.supplyAsync(
                            () -> self.answer(request.split(" ", -1)), task -> new Thread(task).start())
                    .thenCompose(answer -> answer.thenApply(String::valueOf)));
            JvmChild.ready("");
        });
    }

    private CompletionStage<?> answer(String[] words) {
        return switch (words[0]) {
            case "ready" -> readyMillis;
            case "lead" -> replica().admin().transferLeadership(words[1], LONG).thenApply(members -> 0);
            case "size" -> replica().readIndexed(Entities::size, LONG).thenApply(size -> size.value());
            case "snapshot" -> replica().admin().snapshot(LONG);
            case "unsnapshotted" -> replica().status().thenApply(status -> status.applied() - status.snapshot());
            case "fill" -> fill(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "put" ->
                put(
                        Integer.parseInt(words[1]),
                        Integer.parseInt(words[2]),
                        Duration.ofMillis(Long.parseLong(words[3])));
            case "park" -> park(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "cancel" -> CompletableFuture.completedFuture(cancel());
            default -> throw new IllegalArgumentException("Unknown request " + words[0] + ".");
        };
    }

    @SuppressWarnings("unchecked") // Only members get the requests that need it.
    private Replica<Entities<Item>> replica() {
        return (Replica<Entities<Item>>) group;
    }

    /** Writes uniformly random keys from 0 to {@code keys}, exclusive, in a closed loop. */
    private CompletionStage<String> put(int keys, int inFlight, Duration time) {
        return new ClosedLoop(() -> write(ThreadLocalRandom.current().nextInt(keys)))
                .run(inFlight, time)
                .thenApply(CounterLoad::json);
    }

    /** Writes each key of a range, in ascending order. */
    private CompletionStage<Integer> fill(int from, int until) {
        AtomicInteger next = new AtomicInteger(from);
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[FILL_IN_FLIGHT];
        for (int lane = 0; lane < lanes.length; lane++) {
            lanes[lane] = new CompletableFuture<Void>();
            fillFrom(next.getAndIncrement(), next, until, lanes[lane]);
        }
        return CompletableFuture.allOf(lanes).thenApply(all -> until - from);
    }

    /** A failed write is repeated, until the benchmark's timeout ends the process. */
    private void fillFrom(int number, AtomicInteger next, int until, CompletableFuture<?> lane) {
        if (number >= until) {
            lane.complete(null);
            return;
        }
        CompletionStage<Long> _ = write(number).whenComplete((writes, failure) -> {
            if (failure == null) {
                fillFrom(next.getAndIncrement(), next, until, lane);
            } else {
                LATER.execute(() -> fillFrom(number, next, until, lane));
            }
        });
    }

    private CompletionStage<Long> write(int number) {
        return group.ask(new Put(key(number), randomText(VALUE_BYTES)), LONG);
    }

    public static String randomText(int length) {
        int offset = ThreadLocalRandom.current().nextInt(NOISE.length() - length);
        return NOISE.substring(offset, offset + length);
    }

    /** Parks a waiter on each key of a range, and completes when all have had their first answer. */
    private CompletionStage<Integer> park(int from, int until) {
        CompletableFuture<?>[] answered = new CompletableFuture<?>[until - from];
        for (int number = from; number < until; number++) {
            CompletableFuture<Void> first = new CompletableFuture<>();
            CompletableFuture<Long> waiter =
                    group.await(new Writes(key(number)), WaitingNode.announcing(first, writes -> false), LONG);
            answered[number - from] = CompletableFuture.anyOf(first, waiter);
            parked.add(waiter);
        }
        return CompletableFuture.allOf(answered).thenApply(all -> until - from);
    }

    /** Returns how many waiters were still parked. */
    private long cancel() {
        long open = parked.stream().filter(wait -> wait.cancel(false)).count();
        parked.clear();
        return open;
    }

    private static String key(int number) {
        return String.valueOf(KEY_BASE + number);
    }

    private static String noise() {
        byte[] bytes = new byte[1 << 20];
        ThreadLocalRandom.current().nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
