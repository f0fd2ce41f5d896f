package io.murmuration.chaos;

import io.murmuration.machine.Command;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.history.Operation.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands and reads to all running nodes at a fixed rate, and records the history. It does not wait for answers,
 * so a node that is paused or cut off keeps getting new calls. Thread-safe.
 */
final class Clients {
    /** Most commands outlast a fault, so that their nodes retry them across elections and restarts. */
    static final Duration LONG = Duration.ofSeconds(60);
    /** The other commands and the reads time out during a fault. */
    private static final Duration SHORT = Duration.ofSeconds(2);
    /** The limit for each node, separately for commands and reads. Calls beyond it are not made. */
    private static final int IN_FLIGHT_MAX = 256;

    private final Nodes nodes;
    private final ChaosWorkload workload;
    private final Values values;
    private final LongSupplier clock;
    private final SplittableRandom random;
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
    /** Bounded by the run's duration and rate, which {@link Settings} compares with the heap. */
    private final List<Call> calls = new ArrayList<>();

    /** The shard of each call; 0 in one group. */
    private final List<Integer> shards = new ArrayList<>();

    private final @Nullable ShardedGroup<?> service;
    private final Map<String, Integer> inFlight = new HashMap<>();
    private long answered;
    private String lastFailure = "none";
    private @Nullable RuntimeException problem;

    Clients(Nodes nodes, ChaosWorkload workload, Values values, long seed, LongSupplier clock) {
        this.nodes = nodes;
        this.workload = workload;
        this.service = workload instanceof ShardedChaosWorkload<?> sharded ? sharded.service() : null;
        this.values = values;
        this.clock = clock;
        this.random = new SplittableRandom(seed);
    }

    void start(int rate) {
        var _ = pacer.scheduleAtFixedRate(this::next, 0, 1_000_000_000L / rate, TimeUnit.NANOSECONDS);
    }

    /** Sends no more calls by itself. */
    void stop() {
        pacer.shutdown();
    }

    private synchronized void next() {
        List<String> serving = nodes.serving();
        if (serving.isEmpty() || pacer.isShutdown()) {
            return;
        }
        String node = serving.get(random.nextInt(serving.size()));
        boolean reads = random.nextBoolean();
        try {
            if (inFlight.getOrDefault(lane(node, reads), 0) < IN_FLIGHT_MAX) {
                var _ = reads ? read(node, SHORT) : command(node, random.nextInt(4) == 0 ? SHORT : LONG);
            }
        } catch (RuntimeException | Error failure) {
            problem = new IllegalStateException("The workload failed: " + failure, failure);
            stop();
        }
    }

    /** Sends the workload's next command. The future tells whether it was answered. */
    synchronized CompletableFuture<Boolean> command(String node, Duration timeout) {
        Command<?> command = workload.next(random, nodes.names().indexOf(node));
        int shard = service == null ? 0 : service.shardOf(command);
        return send(node, shard, values.digest(command), Values.shown(command), timeout, values.encode(command));
    }

    synchronized CompletableFuture<Boolean> read(String node, Duration timeout) {
        return read(node, service == null ? 0 : random.nextInt(service.shards()), timeout);
    }

    /** A node that has no replica of the shard refuses. */
    synchronized CompletableFuture<Boolean> read(String node, int shard, Duration timeout) {
        return send(node, shard, "", "", timeout, String.valueOf(shard));
    }

    /** A call is in the history, with an unknown outcome, before it is sent. */
    private CompletableFuture<Boolean> send(
            String node, int shard, String identity, String input, Duration timeout, String word) {
        long now = clock.getAsLong();
        Call call = new Call(node, identity, input, now, now, Status.UNKNOWN, 0, "", "");
        int position = calls.size();
        calls.add(call);
        shards.add(shard);
        inFlight.merge(lane(node, call.isRead()), 1, Integer::sum);
        return nodes.ask(node, call.isRead() ? "read" : "ask", timeout, word)
                .exceptionally(ended -> "unknown " + ended)
                .thenApply(answer -> completed(position, answer, clock.getAsLong()));
    }

    private synchronized boolean completed(int position, String answer, long nanos) {
        Call call = calls.get(position).completed(answer, nanos);
        calls.set(position, call);
        inFlight.merge(lane(call.node(), call.isRead()), -1, Integer::sum);
        if (call.isAnswered()) {
            answered++;
        } else {
            lastFailure = answer.substring(answer.indexOf(' ') + 1);
        }
        if (answer.startsWith("!") && problem == null) {
            problem = new Violation("A call on " + call.node() + " failed with neither NotAppliedException nor"
                    + " OutcomeUnknownException: " + answer.substring(1));
        }
        return call.isAnswered();
    }

    private static String lane(String node, boolean reads) {
        return reads ? node + " reads" : node;
    }

    /** Throws if the workload has failed, or a call has ended in a way that the API does not allow. */
    synchronized void requireSound() {
        if (problem != null) {
            throw problem;
        }
    }

    synchronized int inFlight() {
        return inFlight.values().stream().mapToInt(Integer::intValue).sum();
    }

    synchronized long answered() {
        return answered;
    }

    synchronized String lastFailure() {
        return lastFailure;
    }

    /**
     * The outages from a time until now. A service's reads do not count, because a node without the shard refuses them.
     */
    synchronized List<Outage> outagesSince(long nanos) {
        int first = calls.size();
        while (first > 0 && calls.get(first - 1).callNanos() >= nanos) {
            first--;
        }
        List<Integer> positions = IntStream.range(first, calls.size())
                .filter(position -> service == null || !calls.get(position).isRead())
                .boxed()
                .toList();
        return Outage.of(
                positions.stream().map(calls::get).toList(),
                index -> shards.get(positions.get(index)),
                clock.getAsLong());
    }

    synchronized List<Call> history(int shard) {
        return IntStream.range(0, calls.size())
                .filter(position -> shards.get(position) == shard)
                .mapToObj(calls::get)
                .toList();
    }

    synchronized List<Call> history() {
        return List.copyOf(calls);
    }
}
