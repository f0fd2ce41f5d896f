package io.murmuration.benchmarks.peers;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs three nodes of one system, acts as their client, and measures one window for each line of standard input.
 * benchmarks/README.md describes the protocol. The nodes are killed when this process exits. Not thread-safe.
 */
final class PeerDriver {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
    /** Unmeasured load before each window, as a share of its length, because the system was idle or paused. */
    private static final double SETTLE_SHARE = 0.15;
    /** The time that a killed node gets to start and catch up. */
    private static final Duration REJOIN = Duration.ofSeconds(18);
    /** etcd allows 128 operations in a transaction. */
    private static final int FILL_BATCH = 125;

    private static final int FILL_BATCHES_IN_FLIGHT = 8;
    /** A cold JVM may miss the client's timeout. */
    private static final int FILL_ATTEMPTS = 5;

    private final PeerAdapter adapter;
    private final Ports ports;
    private final PeerNodes nodes;
    private final List<DelayRelay> relays = new ArrayList<>();
    /** The number of keys that {@link #fill} has written, or 0. */
    private volatile int filled;

    private @Nullable Transfers transfers;

    private PeerDriver(PeerAdapter adapter, Ports ports, Path directory) {
        this.adapter = adapter;
        this.ports = ports;
        long fsyncDelay = Long.parseLong(System.getenv().getOrDefault("BENCHMARK_FSYNC_MICROS", "0"));
        this.nodes = new PeerNodes(adapter, ports, directory, fsyncDelay);
    }

    /** Takes the adapter's class name, the first port and an empty directory. */
    public static void main(String[] arguments) {
        // Some clients print to standard output, which must carry only responses.
        PrintStream responses = System.out;
        System.setOut(System.err);
        int status = 0;
        try {
            PeerAdapter adapter = Class.forName(arguments[0])
                    .asSubclass(PeerAdapter.class)
                    .getConstructor()
                    .newInstance();
            new PeerDriver(adapter, new Ports(Integer.parseInt(arguments[1])), Path.of(arguments[2])).run(responses);
        } catch (Throwable failure) {
            failure.printStackTrace();
            status = 1;
        }
        // Some clients leave non-daemon threads behind.
        System.exit(status);
    }

    private void run(PrintStream responses) throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(nodes::killAll));
        for (int node = 0; node < Ports.NODES; node++) {
            if (Ports.RELAYED) {
                int offset = adapter.peerPort()
                        .orElseThrow(() -> new IllegalStateException(
                                "This adapter cannot delay the network. Use --rtt with jgroups and etcd."));
                relays.add(new DelayRelay(
                        ports.advertised(node, offset), ports.of(node, offset), Double.POSITIVE_INFINITY));
            }
            nodes.start(node);
        }
        try (PeerClient client = adapter.client(ports);
                Scanner requests = new Scanner(System.in, StandardCharsets.UTF_8).useLocale(Locale.ROOT)) {
            awaitFirstCommand(client);
            while (requests.hasNext()) {
                String operation = requests.next();
                responses.println(
                        switch (operation) {
                            case "settings" -> adapter.settings();
                            case "add", "read", "hot", "transfer", "fee" -> window(client, operation, requests);
                            case "paced" -> pacedWindow(client, requests);
                            case "slow" -> windowWithSlowFollower(client, requests);
                            case "fill" -> fill(client, requests.nextInt(), requests.nextInt());
                            case "pool" -> {
                                client.resizePool(requests.nextInt());
                                yield "ok";
                            }
                            case "check" -> transfers(client).check();
                            case "rtt" -> roundTrip(requests.nextDouble());
                            case "kill" -> failover(client);
                            default ->
                                throw new IllegalArgumentException("Unknown request " + operation
                                        + ". Use settings, add, read, hot, transfer, fee, check,"
                                        + " paced, slow, fill, pool, rtt or kill.");
                        });
            }
        }
    }

    private String fill(PeerClient client, int keys, int commandBytes) {
        Queue<CompletableFuture<?>> batches = new ArrayDeque<>();
        for (int from = 0; from < keys; from += FILL_BATCH) {
            if (batches.size() == FILL_BATCHES_IN_FLIGHT) {
                batches.remove().join();
            }
            int first = from;
            batches.add(retried(
                    () -> client.fill(first, Math.min(keys, first + FILL_BATCH), commandBytes), FILL_ATTEMPTS));
        }
        batches.forEach(CompletableFuture::join);
        filled = keys;
        return "ok";
    }

    private static CompletableFuture<Void> retried(Supplier<CompletableFuture<?>> request, int attempts) {
        CompletableFuture<Void> first = request.get().thenRun(() -> {});
        return attempts == 1 ? first : first.exceptionallyCompose(failure -> retried(request, attempts - 1));
    }

    /** After a fill, a random one of its keys replaces the load's. */
    private long spread(long key) {
        return filled == 0 ? key : ThreadLocalRandom.current().nextInt(filled);
    }

    private Transfers transfers(PeerClient client) {
        if (transfers == null) {
            transfers = new Transfers(client, filled);
        }
        return transfers;
    }

    private String roundTrip(double millis) {
        relays.forEach(relay -> relay.roundTrip(millis));
        return "ok";
    }

    @SuppressWarnings("try") // The resource only has to stay open.
    private String windowWithSlowFollower(PeerClient client, Scanner request) throws Exception {
        try (AutoCloseable slowed = nodes.slowDown((client.leader() + 1) % Ports.NODES)) {
            return window(client, "add", request);
        }
    }

    /** Kills the leader, and returns the milliseconds until a later command has succeeded. */
    private String failover(PeerClient client) throws Exception {
        PeerLoad load = new PeerLoad(key -> client.add(key, 64));
        load.start(1);
        TimeUnit.SECONDS.sleep(1);
        int leader = client.leader();
        long killedAt = System.nanoTime();
        nodes.kill(leader);
        long recoveredAt = load.nextSuccess().get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        drain(load);
        nodes.start(leader);
        TimeUnit.SECONDS.sleep(REJOIN.toSeconds());
        awaitFirstCommand(client);
        return String.valueOf(TimeUnit.NANOSECONDS.toMillis(recoveredAt - killedAt));
    }

    private static void drain(PeerLoad load) throws InterruptedException {
        if (!load.stop(DRAIN_TIMEOUT)) {
            throw new IllegalStateException(
                    "Requests are still in flight " + DRAIN_TIMEOUT.toSeconds() + " s after their window.");
        }
    }

    private void awaitFirstCommand(PeerClient client) throws InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        Exception last = null;
        while (System.nanoTime() - deadline < 0) {
            if (!nodes.areAlive()) {
                throw new IllegalStateException("A node exited during startup. Its log follows.");
            }
            try {
                // An account cannot be debited before it is opened.
                (System.getenv("BENCHMARK_ACCOUNTS") == null ? client.add(0, 64) : client.fill(0, 1, 64))
                        .get(10, TimeUnit.SECONDS);
                if (client.leader() >= 0) {
                    return;
                }
            } catch (ExecutionException | TimeoutException e) {
                last = e;
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
        throw new IllegalStateException(
                "No command succeeded within " + START_TIMEOUT.toSeconds() + " s. The node logs follow.", last);
    }

    private String window(PeerClient client, String operation, Scanner request) throws InterruptedException {
        int inFlight = request.nextInt();
        int commandBytes = request.nextInt();
        long millis = Math.round(request.nextDouble() * 1_000);
        PeerLoad load = new PeerLoad(
                switch (operation) {
                    case "read" -> key -> client.read(spread(key));
                    case "hot" -> key -> client.add(0, commandBytes);
                    case "transfer" -> transfers(client).withFee(0);
                    case "fee" -> transfers(client).withFee(1);
                    default -> key -> client.add(spread(key), commandBytes);
                });
        load.start(inFlight);

        TimeUnit.MILLISECONDS.sleep(Math.round(SETTLE_SHARE * millis));
        int leader = client.leader();
        Cpu before = cpu(leader);
        var _ = load.sample();
        long start = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep(millis);
        PeerLoad.Sample sample = load.sample();
        double nanos = (double) (System.nanoTime() - start);
        Cpu used = cpu(leader).minus(before);
        drain(load);
        return report(client, sample, nanos, used);
    }

    /** The sample includes the drain, because the slowest requests may still be in flight when the last is sent. */
    private String pacedWindow(PeerClient client, Scanner request) throws InterruptedException {
        int perSecond = request.nextInt();
        int commandBytes = request.nextInt();
        long millis = Math.round(request.nextDouble() * 1_000);
        LongFunction<CompletableFuture<Long>> add = key -> client.add(spread(key), commandBytes);
        PeerLoad settling = new PeerLoad(add);
        settling.pace(perSecond, Duration.ofMillis(Math.round(SETTLE_SHARE * millis)));
        drain(settling);
        int leader = client.leader();
        PeerLoad load = new PeerLoad(add);
        Cpu before = cpu(leader);
        long start = System.nanoTime();
        load.pace(perSecond, Duration.ofMillis(millis));
        drain(load);
        double nanos = (double) (System.nanoTime() - start);
        return report(client, load.sample(), nanos, cpu(leader).minus(before));
    }

    private static String report(PeerClient client, PeerLoad.Sample sample, double nanos, Cpu used) {
        if (sample.failures() > 0) {
            System.err.println(sample.failures() + " requests failed, the last with " + sample.lastFailure());
        }
        Histogram latency = sample.nanos();
        return String.format(
                Locale.ROOT,
                "{\"opsPerSec\":%.0f,\"errors\":%d,\"p50us\":%.0f,\"p99us\":%.0f,\"p999us\":%.0f,\"maxUs\":%.0f,"
                        + "\"cpuLeader\":%.2f,\"cpuFollower\":%.2f,\"cpuClient\":%.2f,\"leader\":%d,\"term\":%d}",
                latency.getTotalCount() * 1e9 / nanos,
                sample.failures(),
                latency.getValueAtPercentile(50) / 1e3,
                latency.getValueAtPercentile(99) / 1e3,
                latency.getValueAtPercentile(99.9) / 1e3,
                latency.getMaxValue() / 1e3,
                used.leader() / nanos,
                used.followers() / nanos / 2,
                used.client() / nanos,
                client.leader(),
                client.term());
    }

    /** CPU time used so far, in nanoseconds. */
    private record Cpu(long leader, long followers, long client) {
        Cpu minus(Cpu earlier) {
            return new Cpu(leader - earlier.leader, followers - earlier.followers, client - earlier.client);
        }
    }

    private Cpu cpu(int leader) {
        long onLeader = 0;
        long onFollowers = 0;
        for (int node = 0; node < Ports.NODES; node++) {
            long used = nodes.cpuNanos(node);
            if (node == leader) {
                onLeader = used;
            } else {
                onFollowers += used;
            }
        }
        return new Cpu(onLeader, onFollowers, PeerNodes.cpuNanos(ProcessHandle.current()));
    }
}
