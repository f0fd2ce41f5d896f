package io.murmuration.benchmarks.features;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.features.FeatureCluster.Load;
import io.murmuration.benchmarks.measure.Pairs;
import io.murmuration.benchmarks.measure.Recorder.Measured;
import io.murmuration.machine.MachineOptions;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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

/** Measures timers, idempotency keys and dry runs. Each side of a comparison is a group in the same three JVMs. */
@Command(
        name = "run features",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Measures timers, idempotency keys and dry runs on three local processes" + " with 4 GiB of heap each.")
final class FeatureBenchmark implements Callable<Integer> {
    private static final int OPEN = 64;
    private static final Load PLAIN = new Load("add", "plain", OPEN, 0);
    private static final Load KEYED = new Load("add-keyed", "keyed", OPEN, 0);
    private static final int FIRING_MILLIS = 4_000;
    private static final int FIRING_TIMERS = 210;

    /** The measurements. They run in this order, so that the heap is still small for the first two. */
    enum Part {
        HEAP,
        LATENESS,
        DRY,
        KEYS,
        TIMERS
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--only", split = ",", description = "The measurements to run.")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--warm-up", description = "Seconds of mixed load before the first window.")
    private int warmUp = 150;

    @Option(names = "--repeat", description = "Rounds of each measurement; five times as many for dry.")
    private int repeat = 5;

    @Option(names = "--timers", description = "Pending timers, which are compared with a tenth as many.")
    private int timers = 1_000_000;

    @Option(names = "--rate", description = "Commands per second while lateness is measured under load.")
    private int rate = 10_000;

    @Option(names = "--key-bytes", description = "The limit for idempotency keys and their replies.")
    private long keyBytes = MachineOptions.Retention.DEFAULT.bytes();

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private FeatureBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new FeatureBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(out)
                .execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (repeat < 1 || rate < 1 || timers < 1_000) {
            throw new ParameterException(
                    spec.commandLine(), "--repeat and --rate must be positive, and --timers at least 1000.");
        }
        Map<String, String> settings = Map.of(
                FeatureNode.KEY_BYTES,
                String.valueOf(keyBytes),
                // The full collections that measure the heap must not cause an election.
                "murmuration.election-timeout",
                "3s",
                "murmuration.ask-timeout",
                "60s",
                // Each group takes snapshots as rarely as if it were alone.
                "murmuration.all-groups-bytes-max",
                "4GiB");
        try (CounterCluster cluster =
                new CounterCluster(options.setup(List.of("-Xms4g", "-Xmx4g"), settings), FeatureNode.class)) {
            cluster.run(() ->
                    measure(new FeatureCluster(cluster), spec.commandLine().getOut()));
        }
        return 0;
    }

    private void measure(FeatureCluster cluster, PrintWriter out) throws Exception {
        Load few = timerChanges("few", timers / 10);
        cluster.inBulk("schedule", few.group(), few.ids());
        if (parts.contains(Part.HEAP)) {
            heap(cluster, out);
        }
        List<Load> mix = List.of(PLAIN, KEYED, few, adds("dry", OPEN), adds("dry", 1), adds("plain", 1));
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp);
        for (int turn = 0; System.nanoTime() < end; turn++) {
            cluster.slice(mix.get(turn % mix.size()));
        }
        if (parts.contains(Part.LATENESS)) {
            lateness(cluster, out);
        }
        for (int open : parts.contains(Part.DRY) ? List.of(1, OPEN) : List.<Integer>of()) {
            Pairs.compare(
                    out,
                    "Dry runs against none, " + open + " in flight",
                    5 * repeat,
                    () -> cluster.slice(adds("dry", open)),
                    () -> cluster.slice(adds("plain", open)));
        }
        if (parts.contains(Part.KEYS)) {
            long retained = awaitEviction(cluster);
            cycles(cluster, out, "Keyed against unkeyed, at least " + retained + " keys retained", KEYED, PLAIN);
        }
        if (parts.contains(Part.TIMERS)) {
            Load many = timerChanges("many", timers);
            cluster.inBulk("schedule", many.group(), many.ids());
            cycles(cluster, out, timers + " pending timers against " + timers / 10, many, few);
            // Random changes make the number vary. This allows six standard deviations.
            cluster.awaitPending(many.group(), timers, 3 * Math.sqrt(timers));
            cluster.awaitPending(few.group(), timers / 10, 3 * Math.sqrt(timers / 10.0));
        }
        out.println("All checks passed.");
    }

    private static Load adds(String group, int open) {
        return new Load("add", group, open, 0);
    }

    private static Load timerChanges(String group, int pending) {
        return new Load("change-timers", group, OPEN, idsFor(pending));
    }

    private static int idsFor(int pending) {
        return pending + (pending + 2) / 3;
    }

    /** The first cycle of each side is discarded, because it does not start at a snapshot. */
    private void cycles(FeatureCluster cluster, PrintWriter out, String title, Load side, Load base) throws Exception {
        cluster.cycle(side);
        cluster.cycle(base);
        Pairs.compare(out, title, repeat, () -> cluster.cycle(side), () -> cluster.cycle(base));
    }

    private void heap(FeatureCluster cluster, PrintWriter out) throws Exception {
        cluster.number("lead dry");
        List<Long> before = cluster.numbers("heap dry");
        cluster.inBulk("schedule", "dry", idsFor(timers));
        cluster.awaitPending("dry", timers, 0);
        List<Long> after = cluster.numbers("heap dry");
        check(cluster.number("lead dry") == 0, "The leader changed while the heap was measured.");
        out.printf(
                Locale.ROOT,
                "Heap per timer: %d bytes on the leader with dry runs, %d and %d on the followers%n",
                (after.get(0) - before.get(0)) / timers,
                (after.get(1) - before.get(1)) / timers,
                (after.get(2) - before.get(2)) / timers);
        cluster.inBulk("cancel", "dry", idsFor(timers));
        cluster.awaitPending("dry", 0, 0);
        cluster.numbers("heap dry");
    }

    private void lateness(FeatureCluster cluster, PrintWriter out) throws Exception {
        fire(cluster, true);
        List<Measured> idle = new ArrayList<>();
        List<Measured> loaded = new ArrayList<>();
        for (int round = 0; round < repeat; round++) {
            idle.add(fire(cluster, false));
            loaded.add(fire(cluster, true));
        }
        printLateness(out, "idle", idle);
        printLateness(out, "at " + rate + " commands per second", loaded);
    }

    private Measured fire(FeatureCluster cluster, boolean loaded) throws Exception {
        cluster.number("lead firing");
        long count = cluster.number("schedule firing 0 " + idsFor(FIRING_TIMERS) + " 100 " + (FIRING_MILLIS - 200));
        if (loaded) {
            count += cluster.measured("add-at-rate firing " + rate + " " + FIRING_MILLIS)
                    .answers();
        } else {
            TimeUnit.MILLISECONDS.sleep(FIRING_MILLIS);
        }
        cluster.awaitCount("firing", count + FIRING_TIMERS);
        Measured late = cluster.measured("lateness firing");
        check(late.answers() == FIRING_TIMERS, late.answers() + " of " + FIRING_TIMERS + " timers fired.");
        return late;
    }

    private static void printLateness(PrintWriter out, String load, List<Measured> windows) {
        Measured all = windows.stream().reduce(Measured::and).orElseThrow();
        out.printf(
                Locale.ROOT,
                "Lateness of %d timers, %s: p50 %.1f ms, p99 %.1f ms, max %.1f ms, none early%n",
                all.answers(),
                load,
                all.percentile(50) / 1e3,
                all.percentile(99) / 1e3,
                all.percentile(100) / 1e3);
    }

    /** Adds keys until a retry no longer gets its first reply, and returns how many later keys it survived. */
    private long awaitEviction(FeatureCluster cluster) throws Exception {
        long first = cluster.number("probe keyed");
        check(cluster.number("probe keyed") == first, "A retry with the same key was applied again.");
        long survived = 0;
        for (long added = cluster.slice(KEYED).commands();
                cluster.number("probe keyed") == first;
                added = cluster.slice(KEYED).commands()) {
            survived += added;
            check(survived < keyBytes / Long.BYTES, "No key was evicted after " + survived + " commands.");
        }
        return survived;
    }
}
