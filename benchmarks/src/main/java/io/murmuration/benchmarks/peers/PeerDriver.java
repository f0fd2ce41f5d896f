package io.murmuration.benchmarks.peers;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Scanner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/**
 * Runs three nodes of one system, acts as their client, and measures one window for each line of standard input.
 * benchmarks/README.md describes the protocol. The nodes are killed when this process exits. Not thread-safe.
 */
final class PeerDriver {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
    /** Unmeasured load before each window, because the system was idle during the other system's window. */
    private static final long SETTLE_MILLIS = 300;
    /** Makes Linux kill the nodes even if this process gets SIGKILL. */
    private static final Path SETPRIV = Path.of("/usr/bin/setpriv");

    private final PeerAdapter adapter;
    private final Ports ports;
    /** Also read by the shutdown hook. */
    private final List<Process> nodes = new CopyOnWriteArrayList<>();

    private PeerDriver(PeerAdapter adapter, Ports ports) {
        this.adapter = adapter;
        this.ports = ports;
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
            new PeerDriver(adapter, new Ports(Integer.parseInt(arguments[1]))).run(Path.of(arguments[2]), responses);
        } catch (Throwable failure) {
            failure.printStackTrace();
            status = 1;
        }
        // Some clients leave non-daemon threads behind.
        System.exit(status);
    }

    private void run(Path directory, PrintStream responses) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::killNodes));
        for (int node = 0; node < Ports.NODES; node++) {
            startNode(node, directory);
        }
        try (PeerClient client = adapter.client(ports);
                Scanner requests = new Scanner(System.in, StandardCharsets.UTF_8)) {
            awaitFirstCommand(client);
            while (requests.hasNext()) {
                String operation = requests.next();
                responses.println(
                        switch (operation) {
                            case "settings" -> adapter.settings();
                            case "add", "read" ->
                                window(client, operation, requests.nextInt(), requests.nextInt(), requests.nextInt());
                            default ->
                                throw new IllegalArgumentException(
                                        "Unknown request " + operation + ". Use settings, add or read.");
                        });
            }
        }
    }

    private void startNode(int node, Path directory) throws IOException {
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(SETPRIV)) {
            command.addAll(List.of(SETPRIV.toString(), "--pdeathsig", "KILL"));
        }
        command.addAll(adapter.command(node, ports, Files.createDirectory(directory.resolve("n" + node))));
        nodes.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("n" + node + ".log").toFile())
                .start());
    }

    private void killNodes() {
        nodes.forEach(Process::destroyForcibly);
        nodes.forEach(node ->
                node.onExit().completeOnTimeout(node, 10, TimeUnit.SECONDS).join());
        adapter.cleanUp(ports);
    }

    private void awaitFirstCommand(PeerClient client) throws InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        Exception last = null;
        while (System.nanoTime() - deadline < 0) {
            if (!nodes.stream().allMatch(Process::isAlive)) {
                throw new IllegalStateException("A node exited during startup. Its log follows.");
            }
            try {
                client.add(0, 64).get(10, TimeUnit.SECONDS);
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

    private String window(PeerClient client, String operation, int inFlight, int commandBytes, int seconds)
            throws InterruptedException {
        PeerLoad load =
                new PeerLoad(operation.equals("read") ? client::read : key -> client.add(key, commandBytes), inFlight);
        load.start();
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
        int leader = client.leader();
        Cpu before = cpu(leader);
        PeerLoad.Sample unused = load.sample();
        long start = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        PeerLoad.Sample sample = load.sample();
        double nanos = (double) (System.nanoTime() - start);
        Cpu after = cpu(leader);
        if (!load.stop(DRAIN_TIMEOUT)) {
            throw new IllegalStateException(
                    "Requests are still in flight " + DRAIN_TIMEOUT.toSeconds() + " s after their window.");
        }
        if (sample.failures() > 0) {
            System.err.println(sample.failures() + " requests failed, the last with " + sample.lastFailure());
        }
        Histogram latency = sample.nanos();
        return String.format(
                Locale.ROOT,
                "{\"opsPerSec\":%.0f,\"errors\":%d,\"p50us\":%.0f,\"p99us\":%.0f,\"p999us\":%.0f,\"maxUs\":%.0f,"
                        + "\"cpuLeader\":%.2f,\"cpuFollower\":%.2f,\"cpuClient\":%.2f}",
                latency.getTotalCount() * 1e9 / nanos,
                sample.failures(),
                latency.getValueAtPercentile(50) / 1e3,
                latency.getValueAtPercentile(99) / 1e3,
                latency.getValueAtPercentile(99.9) / 1e3,
                latency.getMaxValue() / 1e3,
                (after.leader() - before.leader()) / nanos,
                (after.followers() - before.followers()) / nanos / 2,
                (after.client() - before.client()) / nanos);
    }

    /** CPU time used so far, in nanoseconds. */
    private record Cpu(long leader, long followers, long client) {}

    private Cpu cpu(int leader) {
        long onLeader = 0;
        long onFollowers = 0;
        for (int node = 0; node < Ports.NODES; node++) {
            long used = cpuNanos(nodes.get(node).toHandle());
            if (node == leader) {
                onLeader = used;
            } else {
                onFollowers += used;
            }
        }
        return new Cpu(onLeader, onFollowers, cpuNanos(ProcessHandle.current()));
    }

    private static long cpuNanos(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }
}
