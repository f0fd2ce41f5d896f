package io.murmuration.benchmarks.storage;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.benchmarks.measure.Quartiles;
import io.murmuration.benchmarks.peers.DelayRelay;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.pcollections.TreePMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how much of a distant link a returning follower uses. All three nodes run in this process. */
@Command(
        name = "run transfer",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures catch-up from the log and from a snapshot, over a link with a delay.")
final class TransferBenchmark implements Callable<Integer> {
    private static final int VALUE_BYTES = 16 << 10;
    private static final int VALUES = 3_000;
    private static final int OUTSTANDING = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Option(names = "--rtt", description = "The link's round trip in milliseconds.")
    private double roundTrip = 20;

    @Option(names = "--megabits", description = "The link's bandwidth in Mbit/s.")
    private double megabits = 500;

    @Option(names = "--repeat", description = "Transfers of each kind, after one to warm up.")
    private int repeat = 5;

    private final List<MurmurationNode> nodes = new ArrayList<>();

    record Values(TreePMap<Integer, String> byKey) {}

    record Put(int key, String value) implements io.murmuration.machine.Command<Integer> {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new TransferBenchmark()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (repeat < 1 || !(megabits > 0) || !(roundTrip >= 0)) {
            System.err.println("--repeat and --megabits must be positive, and --rtt must not be negative.");
            return CommandLine.ExitCode.USAGE;
        }
        measure("log", false, "-Dmurmuration.tail-bytes-max=64MiB");
        measure("snapshot", true, "-Dmurmuration.tail-bytes-max=0");
        return 0;
    }

    private void measure(String source, boolean compacts, String setting) throws Exception {
        List<Integer> ports = FreePorts.take(4);
        try (JvmCluster directories = JvmCluster.create();
                DelayRelay link = new DelayRelay(ports.get(3), ports.get(2), megabits * 1e6 / Byte.SIZE)) {
            // Only the messages to n3 take the link, so they are delayed by the whole round trip.
            link.roundTrip(2 * roundTrip);
            try {
                IntStream.range(0, 3).forEach(node -> nodes.add(start(node, ports, directories, setting)));
                Group<Values> group = Group.of(
                        "values",
                        StateMachine.startingFrom(new Values(TreePMap.empty()))
                                .on(
                                        Put.class,
                                        (old, put, meta) -> Applied.of(
                                                new Values(old.byKey().plus(put.key(), put.value())), put.key()))
                                .covering(Put.class));
                List<Replica<Values>> near =
                        List.of(nodes.get(0).start(group), nodes.get(1).start(group));
                Replica<Values> distant = nodes.get(2).start(group);
                DoubleStream.Builder shares = DoubleStream.builder();
                for (int round = 0; round <= repeat; round++) {
                    distant.ask(new Put(0, ""), TIMEOUT).toCompletableFuture().join();
                    distant.read(values -> 0).toCompletableFuture().join();
                    Murmuration.get(nodes.get(2).system())
                            .stop(group.name())
                            .toCompletableFuture()
                            .join();
                    fill(near.get(0));
                    if (compacts) {
                        near.forEach(each -> each.admin()
                                .snapshot(TIMEOUT)
                                .toCompletableFuture()
                                .join());
                    }
                    long before = link.delivered();
                    distant = nodes.get(2).start(group);
                    double share = share(link, before);
                    if (round > 0) {
                        shares.add(100 * share);
                    }
                }
                System.out.printf(
                        Locale.ROOT,
                        "%-8s %s %% of the link%n",
                        source,
                        Quartiles.of(shares.build()).format(0));
            } finally {
                nodes.stream()
                        .map(MurmurationNode::stop)
                        .toList()
                        .forEach(stop -> stop.toCompletableFuture().join());
                nodes.clear();
            }
        }
    }

    private static MurmurationNode start(int node, List<Integer> ports, JvmCluster directories, String setting) {
        String name = "n" + (node + 1);
        return MurmurationNode.start(NodeConfig.load(
                "--node",
                name,
                "--members",
                "n1,n2,n3",
                "--addresses",
                "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d".formatted(ports.get(0), ports.get(1), ports.get(3)),
                "--bind",
                "127.0.0.1:" + ports.get(node),
                "--data-dir",
                directories.folder(name).toString(),
                "-Dmurmuration.bootstrap.management=off",
                // The nodes share one collector, whose pauses must not cause elections.
                "-Dmurmuration.election-timeout=2s",
                setting));
    }

    private static void fill(Replica<Values> replica) {
        String value = "v".repeat(VALUE_BYTES);
        for (int first = 0; first < VALUES; first += OUTSTANDING) {
            IntStream.range(first, first + OUTSTANDING)
                    .mapToObj(key -> replica.ask(new Put(key, value), TIMEOUT).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Returns the share of the bandwidth in use from 2% to 98% of the bytes, which leaves out the replica's start. */
    private double share(DelayRelay link, long before) throws IOException, InterruptedException {
        long bytes = (long) VALUES * VALUE_BYTES;
        long began = reached(link, before + bytes / 50);
        long ended = reached(link, before + bytes - bytes / 50);
        return 0.96 * bytes * Byte.SIZE / ((ended - began) / 1e9) / (megabits * 1e6);
    }

    private static long reached(DelayRelay link, long bytes) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (link.delivered() < bytes) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("The transfer took more than " + TIMEOUT.toSeconds() + " s. Raise --megabits.");
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
        return System.nanoTime();
    }
}
