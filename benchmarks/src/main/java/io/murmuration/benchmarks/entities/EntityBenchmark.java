package io.murmuration.benchmarks.entities;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.compare.Driver;
import io.murmuration.benchmarks.entities.EntityCluster.Restart;
import io.murmuration.benchmarks.measure.Interleaving;
import io.murmuration.benchmarks.measure.Pairs.Sample;
import io.murmuration.benchmarks.measure.ResidentMemory;
import io.murmuration.benchmarks.measure.Turns;
import io.murmuration.benchmarks.measure.Window;
import io.murmuration.testkit.jvm.JvmCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures entities on disk against the heap, more entities, waiters and etcd. All parts share one cluster. */
@Command(
        name = "run entities",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures entities of about 200 bytes on three local members, from a remote client.")
final class EntityBenchmark implements Callable<Integer> {
    /** A cluster is paused during the other's slice, which must end before that causes an election. */
    private static final int ELECTION_TIMEOUT_MILLIS = 5_000;

    /** Its adapter takes the size of a command with two numbers, and stores the rest. */
    private static final int ETCD_COMMAND_BYTES = EntityNode.VALUE_BYTES + 2 * Long.BYTES;

    /** The comparisons, in the order in which they run. */
    enum Part {
        HOT,
        WAITERS,
        ETCD,
        UNIFORM,
        RESTART
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--parts", split = ",", description = "The comparisons to run.")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--entities", description = "The size of the shared table on disk, and of etcd.")
    private int entities = 1_000_000;

    @Option(names = "--large", description = "The size of the larger table, for uniform and restart.")
    private int large = 10_000_000;

    @Option(names = "--hot", description = "The entities that hot and waiters write. The heap holds only these.")
    private int hot = 100_000;

    @Option(names = "--waiters", description = "Waiters on the leader, each for an entity outside the hot set.")
    private int waiters = 10_000;

    @Option(names = "--replay", description = "Commands after the snapshot of a replica that restarts.")
    private int replay = 20_000;

    @Option(names = "--open", description = "Commands in flight.")
    private int open = 256;

    @Option(names = "--warm-up", description = "Seconds of load on each new cluster. etcd gets a quarter.")
    private int warmUp = 50;

    @Option(names = "--repeat", description = "Windows of each side.")
    private int repeat = 7;

    @Option(names = "--slices", description = "Slices in a window. The sides alternate after each.")
    private int slices = 4;

    @Option(names = "--slice", description = "Milliseconds of each slice, at most 3000.")
    private int sliceMillis = 2_000;

    @Option(names = "--restarts", description = "Restarts of each side.")
    private int restarts = 5;

    @Option(names = "--port", description = "The first of 60 ports for etcd.")
    private int port = 21_000;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private final long startNanos = System.nanoTime();
    private final String driver = System.getProperty("benchmarks.driver", "benchmarks/peers/drive");

    private EntityBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new EntityBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(out)
                .execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        validate();
        if (parts.contains(Part.ETCD)
                && new ProcessBuilder(driver, "--check", "etcd")
                                .inheritIO()
                                .start()
                                .waitFor()
                        != 0) {
            say("To run without etcd, add --parts hot,waiters,uniform,restart.");
            return 2;
        }
        // RocksDB unpacks its library into the temporary directory, and a killed JVM does not delete it.
        try (JvmCluster scratch = JvmCluster.create()) {
            Path temporary = Files.createDirectory(scratch.folder("tmp"));
            measure(setup("disk", temporary), setup("heap", temporary));
        }
        return 0;
    }

    private void validate() {
        String problem = "";
        if (IntStream.of(hot, waiters, replay, open, repeat, slices, sliceMillis, restarts)
                .anyMatch(value -> value < 1)) {
            problem = "Every count and duration but --warm-up must be positive.";
        } else if (sliceMillis > 3_000) {
            problem = "--slice must be at most 3000, or the paused cluster holds elections. Raise --slices instead.";
        } else if ((long) hot + waiters > entities || replay > entities || entities > large || large > 1_000_000_000) {
            problem = "--hot plus --waiters, and --replay, must not exceed --entities, which must not exceed --large,"
                    + " which must not exceed 1000000000.";
        }
        if (!problem.isEmpty()) {
            throw new ParameterException(spec.commandLine(), problem);
        }
    }

    private Setup setup(String storage, Path temporary) {
        return options.setup(
                List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + temporary),
                Map.of(
                        "murmuration.entities.storage",
                        storage,
                        "murmuration.election-timeout",
                        ELECTION_TIMEOUT_MILLIS + "ms",
                        "pekko.cluster.failure-detector.acceptable-heartbeat-pause",
                        "10m"));
    }

    private void measure(Setup disk, Setup heap) throws Exception {
        say("%d windows of %d slices of %d ms, with %d commands in flight", repeat, slices, sliceMillis, open);
        start(disk, entities, shared -> {
            if (parts.contains(Part.HOT)) {
                start(heap, hot, inHeap -> {
                    say("hot: %,d of %,d entities on disk against those alone in the heap", hot, entities);
                    compare(shared, hot, inHeap, hot);
                });
            }
            if (parts.contains(Part.WAITERS)) {
                compareWaiters(shared);
            }
            if (parts.contains(Part.ETCD)) {
                compareEtcd(shared);
            }
            if (parts.contains(Part.UNIFORM) || parts.contains(Part.RESTART)) {
                start(disk, large, larger -> compareSizes(larger, shared));
            }
        });
    }

    /** Uniform writes warm up the JIT, and also give a table that was filled in order its usual overlapping files. */
    private void start(Setup setup, int size, EntityCluster.Body body) throws Exception {
        say("Loading %,d entities", size);
        EntityCluster.run(setup, size, cluster -> {
            say("Warming up");
            if (warmUp > 0) {
                cluster.put(size, open, Duration.ofSeconds(warmUp));
            }
            cluster.settle();
            body.run(cluster);
        });
    }

    private void compareSizes(EntityCluster larger, EntityCluster shared) throws Exception {
        if (parts.contains(Part.UNIFORM)) {
            say("uniform: %,d against %,d entities on disk", large, entities);
            compare(larger, large, shared, entities);
        }
        if (parts.contains(Part.RESTART)) {
            say("restart: a follower with %,d against %,d entities on disk", large, entities);
            compareRestarts(larger, shared);
        }
    }

    /** Both sides start idle, and are charged the time until they are idle again. */
    private void compare(EntityCluster side, int sideKeys, EntityCluster base, int baseKeys) throws Exception {
        for (EntityCluster each : List.of(side, base)) {
            each.lead();
            each.settle();
        }
        try (Turns turns = new Turns(side::processes, base::processes)) {
            Interleaving windows = Interleaving.measure(
                    repeat,
                    slices,
                    () -> turns.side(() -> slice(side, sideKeys)),
                    () -> turns.base(() -> slice(base, baseKeys)));
            print(windows, turns.side(side::settle), turns.base(base::settle));
        }
        printMemory(side.residentMemory(), base.residentMemory());
    }

    /** Both sides park the waiters first, so both give the cluster the same pause. */
    private void compareWaiters(EntityCluster cluster) throws Exception {
        say("waiters: %,d on other entities against none, with %,d hot entities on disk", waiters, hot);
        cluster.lead();
        cluster.withWaiters(waiters, () -> cluster.put(hot, open, Duration.ofMillis(sliceMillis + 200L * warmUp)));
        Interleaving.measure(repeat, slices, () -> cluster.withWaiters(waiters, () -> slice(cluster, hot)), () -> {
                    cluster.withWaiters(waiters, () -> 0);
                    return slice(cluster, hot);
                })
                .print(out());
        printMemory(cluster.withWaiters(waiters, cluster::residentMemory), cluster.residentMemory());
    }

    private void compareEtcd(EntityCluster cluster) throws Exception {
        say("Loading %,d keys into etcd", entities);
        try (Driver etcd = new Driver(List.of(driver), "etcd", port)) {
            etcd.fill(entities, ETCD_COMMAND_BYTES);
            etcdSlice(etcd, sliceMillis / 1e3 + warmUp / 4.0);
            say("etcd: %,d entities on disk against as many keys in etcd, with uniform writes", entities);
            cluster.lead();
            cluster.settle();
            try (Turns turns = new Turns(cluster::processes, etcd::processes)) {
                Interleaving windows = Interleaving.measure(
                        repeat,
                        slices,
                        () -> turns.side(() -> slice(cluster, entities)),
                        () -> turns.base(() -> etcdSlice(etcd, sliceMillis / 1e3)));
                print(windows, turns.side(cluster::settle), new Sample(0, 0, 0, 0));
            }
            printMemory(
                    cluster.residentMemory(),
                    ResidentMemory.of(etcd.processes().stream()
                            .filter(process ->
                                    process.info().command().orElse("").endsWith("/etcd"))
                            .toList()));
        }
    }

    private Sample etcdSlice(Driver etcd, double seconds) throws IOException {
        Window window = etcd.measure(new Driver.Load("add", open, ETCD_COMMAND_BYTES), seconds, Long.MAX_VALUE);
        long commands = Math.round(window.perSecond() * seconds);
        return new Sample(
                commands,
                Math.round(seconds * 1e9),
                Math.round(window.cpuMicrosOfAll() * 1e3 * commands),
                window.othersPercent() + window.stolenPercent());
    }

    private void compareRestarts(EntityCluster side, EntityCluster base) throws Exception {
        side.prepareRestarts(replay);
        base.prepareRestarts(replay);
        List<Restart> larger = new ArrayList<>();
        List<Restart> smaller = new ArrayList<>();
        try (Turns turns = new Turns(side::processes, base::processes)) {
            for (int turn = 0; turn < 2 * restarts; turn++) {
                if (turn % 4 == 0 || turn % 4 == 3) {
                    larger.add(turns.side(side::restart));
                } else {
                    smaller.add(turns.base(base::restart));
                }
            }
        }
        Interleaving.print(out(), "ms for the process", larger, smaller, Restart::processMillis);
        Interleaving.print(out(), "ms for the group", larger, smaller, Restart::groupMillis);
        Interleaving.print(out(), "entries replayed", larger, smaller, Restart::entries);
        printMemory(side.residentMemory(), base.residentMemory());
        check(
                Stream.concat(larger.stream(), smaller.stream()).allMatch(each -> each.entries() >= replay),
                "A snapshot has shortened the log to replay. Lower --replay.");
    }

    private Sample slice(EntityCluster cluster, int keys) throws Exception {
        return cluster.put(keys, open, Duration.ofMillis(sliceMillis));
    }

    private void print(Interleaving windows, Sample sideDebt, Sample baseDebt) {
        windows.charging(sideDebt, baseDebt).print(out());
        out().printf(
                        Locale.ROOT,
                        "  These include %.1f s against %.1f s of work that remained after the last window.%n",
                        sideDebt.nanos() / 1e9,
                        baseDebt.nanos() / 1e9);
    }

    private void printMemory(String side, String base) {
        out().println("  resident memory of the members: " + side + "; against " + base);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private void say(String format, Object... values) {
        out().printf(
                        Locale.ROOT,
                        "[%4.0f s] %s%n",
                        (System.nanoTime() - startNanos) / 1e9,
                        String.format(Locale.ROOT, format, values));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
