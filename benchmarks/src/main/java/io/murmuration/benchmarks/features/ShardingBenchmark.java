package io.murmuration.benchmarks.features;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Pairs;
import io.murmuration.benchmarks.measure.Pairs.Sample;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures sharded services. Each measurement has a cluster of its own. */
@Command(
        name = "run sharding",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures routing, growth from three to six nodes, and the cost of a shard.")
final class ShardingBenchmark implements Callable<Integer> {
    private static final String THREE = "three";
    private static final String SIX = "six";
    private static final String SMALL = "small";
    private static final String MANY = "many";
    private static final int OPEN = 1_024;
    private static final int SLICE_MILLIS = 200;
    private static final int WINDOW_MILLIS = 2_000;
    private static final int IDLE_SECONDS = 20;

    /** The measurements. */
    enum Part {
        ROUTING,
        GROWTH,
        IDLE
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--only", split = ",", description = "The measurements to run.")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--shards", description = "The shards of each service under load.")
    private int shards = 12;

    @Option(names = "--keys", description = "The keys of each service under load.")
    private int keys = 300_000;

    @Option(names = "--rate", description = "Commands per second while three and six nodes are compared.")
    private int rate = 1_000;

    @Option(names = "--idle-shards", description = "The shards of the service that measures their cost.")
    private int idleShards = 300;

    @Option(names = "--warm-up", description = "Seconds of load, or of idling, before each measurement.")
    private int warmUp = 150;

    @Option(names = "--repeat", description = "Rounds of each comparison; 20 times as many for routing.")
    private int repeat = 15;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private ShardingBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new ShardingBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(out)
                .execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (shards < 2 || keys < 1 || rate < 1 || repeat < 1 || idleShards < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--keys, --rate, --repeat and --idle-shards must be positive, and --shards at least 2.");
        }
        PrintWriter out = spec.commandLine().getOut();
        for (Part part : parts) {
            try (CounterCluster cluster = cluster(part == Part.GROWTH ? 6 : 3)) {
                cluster.run(() -> {
                    switch (part) {
                        case ROUTING -> routing(cluster, out);
                        case GROWTH -> growth(cluster, out);
                        case IDLE -> costPerShard(cluster, out);
                    }
                });
            }
        }
        out.println("All checks passed.");
        return 0;
    }

    private CounterCluster cluster(int nodes) throws Exception {
        // The full collections that measure the heap must not cause an election.
        CounterCluster.Setup given =
                options.setup(List.of("-Xms1g", "-Xmx1g"), Map.of("murmuration.election-timeout", "2s"));
        CounterCluster.Setup setup =
                new CounterCluster.Setup(nodes, 1, true, given.folder(), given.jvm(), given.settings());
        return new CounterCluster(setup, 3, ShardingNode.class, ShardingNode.class);
    }

    /** One service runs on three nodes, and an equal one grows to six in the same processes. */
    private void growth(CounterCluster cluster, PrintWriter out) throws Exception {
        List<JvmNode> six = cluster.nodes();
        List<JvmNode> three = six.subList(0, 3);
        host(cluster, three, THREE, shards, 3);
        host(cluster, three, SIX, shards, 3);
        host(cluster, six.subList(3, 6), SIX, shards, 6);
        long heapOfThree = fill(cluster, THREE, three);
        long heapOfSix = fill(cluster, SIX, six);
        out.printf(
                Locale.ROOT,
                "Heap per node for %,d keys: %,d bytes on six nodes against %,d on three, ratio %.3f%n",
                keys,
                heapOfSix,
                heapOfThree,
                (double) heapOfSix / heapOfThree);
        // The fixed rate alone is too low for the JIT compiler to finish.
        for (int second = 0; second < warmUp; second += 4) {
            window(cluster, cluster.client(), "routed", SIX, 64, 2 * WINDOW_MILLIS, six);
        }
        compare(
                out,
                "CPU per node, six nodes against three",
                repeat,
                () -> window(cluster, cluster.client(), "at-rate", SIX, rate, WINDOW_MILLIS, six),
                () -> window(cluster, cluster.client(), "at-rate", THREE, rate, WINDOW_MILLIS, three));
        out.printf(Locale.ROOT, "  An idle node uses %.1f%% of a core.%n", idlePercent(cluster, six.size()));
    }

    /** Uses a service with few keys, because the snapshots of a large one would hide a small difference. */
    private void routing(CounterCluster cluster, PrintWriter out) throws Exception {
        List<JvmNode> three = cluster.nodes();
        host(cluster, three, SMALL, shards, 3);
        JvmNode caller = three.get(0);
        compare(
                out,
                "Routed against direct, " + OPEN + " in flight",
                20 * repeat,
                () -> window(cluster, caller, "routed", SMALL, OPEN, SLICE_MILLIS, three),
                () -> window(cluster, caller, "direct", SMALL, OPEN, SLICE_MILLIS, three));
    }

    private void compare(PrintWriter out, String title, int rounds, Callable<Sample> side, Callable<Sample> base)
            throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp);
        while (System.nanoTime() < end) {
            side.call();
            base.call();
        }
        Pairs.compare(out, title, rounds, side, base);
    }

    /** Starts a service on more nodes, and waits until it is balanced on {@code total}. */
    private static void host(CounterCluster cluster, List<JvmNode> nodes, String service, int count, int total)
            throws Exception {
        for (JvmNode node : nodes) {
            number(node, "start " + service + " " + count);
        }
        if (nodes.size() == total) {
            number(cluster.client(), "connect " + service + " " + count);
        }
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        while (number(cluster.client(), "balanced " + service) != total) {
            check(System.nanoTime() < deadline, "The service " + service + " is not balanced on " + total + " nodes.");
            TimeUnit.SECONDS.sleep(1);
        }
    }

    /** Returns the mean growth of the nodes' heaps, which includes the log. */
    private long fill(CounterCluster cluster, String service, List<JvmNode> nodes) throws Exception {
        long before = heap(nodes);
        for (int from = 0; from < keys; from += 5_000) {
            number(cluster.client(), "fill " + service + " " + from + " " + Math.min(keys, from + 5_000));
        }
        check(number(cluster.client(), "sum " + service) == keys, "The service " + service + " has lost keys.");
        return heap(nodes) - before;
    }

    /** Runs a load. The sample's CPU time is the mean of the given nodes. */
    private static Sample window(
            CounterCluster cluster, JvmNode caller, String verb, String service, int size, int millis, List<JvmNode> of)
            throws Exception {
        long sum = number(cluster.client(), "sum " + service);
        CpuTimes before = CpuTimes.now(cluster.processes());
        Recorder.Measured load = CounterCluster.measured(
                caller.ask(verb + " " + service + " " + size + " " + millis), Duration.ofMillis(millis));
        CpuTimes after = CpuTimes.now(cluster.processes());
        check(load.failures() == 0, load.failures() + " commands failed: " + load.failure());
        long applied = number(cluster.client(), "sum " + service) - sum;
        check(applied == load.answers(), applied + " commands were applied, and " + load.answers() + " answered.");
        Sample all = Sample.of(applied, before, after);
        return new Sample(applied, all.nanos(), meanCpuNanos(before, after, of.size()), all.others());
    }

    private void costPerShard(CounterCluster cluster, PrintWriter out) throws Exception {
        List<JvmNode> hosts = cluster.nodes();
        // A small service first, so that the figures exclude what any service costs.
        host(cluster, hosts, SMALL, shards, hosts.size());
        number(cluster.client(), "sum " + SMALL);
        TimeUnit.SECONDS.sleep(warmUp / 5);
        List<JvmNode> client = List.of(cluster.client());
        long hostHeap = heap(hosts);
        long clientHeap = heap(client);
        long start = System.nanoTime();
        host(cluster, hosts, MANY, idleShards, hosts.size());
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
        number(cluster.client(), "sum " + MANY);
        TimeUnit.SECONDS.sleep(warmUp);
        out.printf(
                Locale.ROOT,
                "%d empty shards: created and balanced in %d s; an idle node uses %.1f%% of a core;"
                        + " %,d bytes of heap per replica, and %,d per remote client%n",
                idleShards,
                seconds,
                idlePercent(cluster, hosts.size()),
                (heap(hosts) - hostHeap) / idleShards,
                (heap(client) - clientHeap) / idleShards);
    }

    private static double idlePercent(CounterCluster cluster, int nodes) throws InterruptedException {
        TimeUnit.SECONDS.sleep(IDLE_SECONDS / 2);
        CpuTimes before = CpuTimes.now(cluster.processes());
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        CpuTimes after = CpuTimes.now(cluster.processes());
        return 100.0 * meanCpuNanos(before, after, nodes) / (after.at() - before.at());
    }

    private static long meanCpuNanos(CpuTimes before, CpuTimes after, int firstNodes) {
        return after.since(before).stream()
                        .limit(firstNodes)
                        .mapToLong(Duration::toNanos)
                        .sum()
                / firstNodes;
    }

    private static long heap(List<JvmNode> nodes) throws Exception {
        long sum = 0;
        for (JvmNode node : nodes) {
            sum += number(node, "heap all");
        }
        return sum / nodes.size();
    }

    private static long number(JvmNode node, String request) throws Exception {
        return Checks.number(node, request);
    }
}
