package io.murmuration.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.CounterCluster.From;
import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.JvmOption;
import io.murmuration.benchmarks.measure.Medians;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.benchmarks.measure.Window;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures the throughput and latency of a replicated counter, under load from a client process or from the nodes. */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures a replicated counter on local processes, each with its own journal and real fsyncs."
                + " \"run journal\" measures the journal alone, \"run state\" large states, \"run rules\" encodings,"
                + " \"run outage\" failover and catch-up, \"run features\" timers, keys and dry runs,"
                + " \"run baseline\" another build, and \"run compare\" other systems.")
final class CounterBenchmark implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--nodes", split = ",", description = "Cluster sizes to measure (default 3, --full 3,5).")
    private @Nullable List<Integer> nodes;

    @Option(names = "--groups", split = ",", description = "Numbers of groups that share the load (default 1).")
    private List<Integer> groups = List.of(1);

    @Option(
            names = "--from",
            split = ",",
            description = "The process that generates load: client (a process without a replica), leader, follower, or"
                    + " all (every node). A list measures each (default client).")
    private List<From> from = List.of(From.CLIENT);

    @Option(
            names = "--together",
            description = "Runs the clusters of --nodes and --groups at the same time and alternates their windows.")
    private boolean together;

    @Option(names = "--operations", split = ",", description = Operation.KNOWN + " (default ${DEFAULT-VALUE}).")
    private List<String> operations = List.of("add", "read", "local", "mix");

    @Option(names = "--outstanding", split = ",", description = "Requests in flight (default ${DEFAULT-VALUE}).")
    private List<Integer> outstanding = List.of(1, 16, 64, 256, 1024);

    @Option(
            names = {"--payloads", "--payload"},
            split = ",",
            description = "Bytes of padding in each command (default 64, --full 64,1024,16384).")
    private @Nullable List<Integer> payloads;

    @Option(names = "--half", description = "Follows each window with one at half its rate, on a fixed schedule.")
    private boolean half;

    @Option(names = "--seconds", description = "Window length in seconds (default ${DEFAULT-VALUE}).")
    private double seconds = 5;

    @Option(names = "--warm-up", description = "Seconds of load before the first window (default ${DEFAULT-VALUE}).")
    private double warmUp = 20;

    @Option(names = "--repeat", description = "Rounds over all windows (default 1, --full 3).")
    private @Nullable Integer repeat;

    @Option(names = "--full", description = "Measures the whole table, in about 22 minutes.")
    private boolean full;

    @Option(
            names = "--others-max",
            description = "Marks a window with * if other work used more than this percentage of a core" + " (default"
                    + " ${DEFAULT-VALUE}).")
    private long othersMax = 10;

    @Option(names = "--json", description = "Also writes the report to this file.")
    private @Nullable Path json;

    @Option(names = "--picture", description = "Writes an SVG chart of throughput and latency to this file.")
    private @Nullable Path picture;

    @Option(names = "--heap", description = "Heap of each process (default ${DEFAULT-VALUE}).")
    private String heap = "1g";

    @Option(names = "--dir", description = "A directory on the disk to measure (default: the temporary directory).")
    private Path folder = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "-D", description = "A setting for the nodes, for example -Dmurmuration.election-timeout=1s.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "-J",
            parameterConsumer = JvmOption.class,
            description = "A JVM option, for example -J-XX:+UseParallelGC.")
    private List<String> jvm = new ArrayList<>();

    private CounterBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                arguments));
    }

    static int run(PrintWriter out, PrintWriter errors, String... arguments) {
        return new CommandLine(new CounterBenchmark())
                .setOut(out)
                .setErr(errors)
                .execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        List<Operation> asked = checked();
        List<Window> windows = new ArrayList<>();
        out.println(Window.HEAD);
        try {
            measureAll(asked, windows, out);
        } catch (Exception failure) {
            // Keep the results so far, which may have taken half an hour.
            if (!windows.isEmpty()) {
                report(windows, out);
            }
            throw failure;
        }
        report(windows, out);
        return windows.stream().allMatch(window -> window.failures() == 0) ? 0 : 1;
    }

    private void measureAll(List<Operation> asked, List<Window> windows, PrintWriter out) throws Exception {
        List<Setup> setups = new ArrayList<>();
        for (int count : nodes()) {
            for (int shared : groups) {
                setups.add(new Setup(count, shared, from.contains(From.CLIENT), folder, jvmOptions(), settings));
            }
        }
        for (List<Setup> atOnce :
                together ? List.of(setups) : setups.stream().map(List::of).toList()) {
            List<CounterCluster> running = new ArrayList<>();
            withAll(atOnce, running, asked, () -> {
                for (int pass = 0; pass < repeat(); pass++) {
                    for (Load load : loads(asked, payloads())) {
                        for (CounterCluster cluster : running) {
                            measure(cluster, load, seconds).forEach(window -> keep(window, windows, out));
                        }
                    }
                }
            });
        }
    }

    /** Starts and warms up the clusters one by one, runs the body, then stops them all. */
    private void withAll(List<Setup> setups, List<CounterCluster> running, List<Operation> asked, JvmCluster.Body body)
            throws Exception {
        if (running.size() == setups.size()) {
            body.run();
            return;
        }
        try (CounterCluster cluster = new CounterCluster(setups.get(running.size()))) {
            running.add(cluster);
            cluster.run(() -> {
                warmUp(cluster, asked);
                withAll(setups, running, asked, body);
            });
        }
    }

    private List<Operation> checked() {
        require(nodes().stream().allMatch(count -> count > 0 && count <= 9), "--nodes must be 1 to 9.");
        require(groups.stream().allMatch(count -> count > 0), "--groups must be positive.");
        require(
                List.of(From.CLIENT, From.ALL).containsAll(from)
                        || groups.stream().allMatch(count -> count == 1),
                "Several groups have several leaders. Use --from client or --from all.");
        require(
                nodes().stream().allMatch(count -> count > 1)
                        || List.of(From.LEADER, From.ALL).containsAll(from),
                "A single node has no follower. Use --from leader.");
        require(outstanding.stream().allMatch(open -> open > 0), "--outstanding must be positive.");
        require(payloads().stream().allMatch(bytes -> bytes >= 0), "--payloads must not be negative.");
        require(repeat() > 0, "--repeat must be positive.");
        require(seconds > 0, "--seconds must be positive.");
        try {
            return operations.stream().map(Operation::of).toList();
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(spec.commandLine(), unknown.getMessage(), unknown);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    private List<Integer> nodes() {
        return nodes != null ? nodes : full ? List.of(3, 5) : List.of(3);
    }

    private List<Integer> payloads() {
        return payloads != null ? payloads : full ? List.of(64, 1024, 16_384) : List.of(64);
    }

    private int repeat() {
        return repeat != null ? repeat : full ? 3 : 1;
    }

    private List<String> jvmOptions() {
        return JvmOption.withDefaults(
                List.of("-Xmx" + heap, "-XX:-UsePerfData", "-Djava.net.preferIPv4Stack=true"), jvm);
    }

    /** Warms up with the measured workloads, because the JIT compiles differently for small and large batches. */
    private void warmUp(CounterCluster cluster, List<Operation> asked) throws Exception {
        List<Load> loads = loads(asked, payloads().subList(0, 1));
        for (Load load : loads) {
            var _ = measure(cluster, load, warmUp / loads.size() / (half ? 2 : 1));
        }
    }

    /** The workload of a window, independent of the cluster. */
    private record Load(From from, Operation operation, int payload, int open) {}

    /** Lists the workloads. Those without commands run once, not once per payload size. */
    private List<Load> loads(List<Operation> asked, List<Integer> sizes) {
        List<Load> loads = new ArrayList<>();
        for (Operation operation : asked) {
            for (int payload : operation.writes() ? sizes : List.of(0)) {
                for (int open : outstanding) {
                    from.forEach(who -> loads.add(new Load(who, operation, payload, open)));
                }
            }
        }
        return loads;
    }

    private static void keep(Window window, List<Window> windows, PrintWriter out) {
        windows.add(window);
        out.println(window.row());
        if (window.failures() > 0) {
            out.println("      the last failure: " + window.failure());
        }
    }

    private List<Window> measure(CounterCluster cluster, Load load, double length) throws Exception {
        Duration time = Duration.ofMillis((long) (length * 1_000));
        Window whole = window(cluster, load, time, 0);
        return half ? List.of(whole, window(cluster, load, time, Math.max(1, whole.perSecond() / 2))) : List.of(whole);
    }

    private Window window(CounterCluster cluster, Load load, Duration time, long perSecond) throws Exception {
        Setup setup = cluster.setup();
        Window.Work work = new Window.Work(
                setup.nodes(),
                setup.groups(),
                load.from().toString(),
                load.operation().name(),
                load.payload(),
                load.open(),
                perSecond > 0);
        String leader = cluster.leader();
        List<JvmNode> asking = cluster.asking(load.from(), load.operation(), leader);
        CpuTimes before = CpuTimes.now(cluster.processes());
        Recorder.Measured measured =
                CounterCluster.load(asking, load.operation(), load.open(), load.payload(), time, perSecond);
        CpuTimes after = CpuTimes.now(cluster.processes());
        Map<String, Double> cpu = new LinkedHashMap<>();
        List<Duration> used = after.since(before);
        for (int i = 0; i < cluster.names().size(); i++) {
            cpu.put(cluster.names().get(i), Window.micros(used.get(i), measured.answers()));
        }
        long others = after.othersPercent(before);
        long stolen = after.stolenPercent(before);
        return new Window(
                work,
                asking.stream().map(JvmNode::name).collect(Collectors.joining(",")),
                leader,
                -1,
                Math.round(measured.perSecond()),
                measured.failures(),
                measured.failure(),
                measured.percentile(50),
                measured.percentile(99),
                measured.percentile(99.9),
                measured.percentile(100),
                cpu,
                others,
                stolen,
                others + stolen > othersMax);
    }

    private void report(List<Window> windows, PrintWriter out) throws Exception {
        List<Medians> medians = Medians.of(windows);
        if (repeat() > 1) {
            out.println();
            out.println("Medians of " + repeat() + " windows each:");
            out.println(Medians.HEAD);
            medians.forEach(each -> out.println(each.row()));
        }
        long disturbed = windows.stream().filter(Window::disturbed).count();
        if (disturbed > 0) {
            out.println("* In " + disturbed + " of " + windows.size() + " windows other work used more than "
                    + othersMax + " % of a core, so their figures are unreliable.");
        }
        if (windows.stream().anyMatch(Window::stolen)) {
            out.println("In windows with stolen time, the host paused this virtual machine for several"
                    + " milliseconds at a time, which inflates p99.");
        }
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("benchmark", "counter");
        report.put("machine", machine());
        report.put("together", together);
        report.put("seconds", seconds);
        report.put("warmUp", warmUp);
        report.put("othersMax", othersMax);
        report.put("jvm", jvmOptions());
        report.put("settings", settings);
        report.put("windows", windows);
        report.put("medians", medians);
        ObjectMapper mapper = new ObjectMapper();
        if (json != null) {
            Files.write(json, mapper.writerWithDefaultPrettyPrinter().writeValueAsBytes(report));
        }
        if (picture != null) {
            Picture.draw(medians, picture);
        }
        out.println(mapper.writeValueAsString(report));
    }

    private static Map<String, Object> machine() {
        return new TreeMap<>(Map.of(
                "processors", Runtime.getRuntime().availableProcessors(),
                "java", Runtime.version().toString(),
                "system", System.getProperty("os.name") + " " + System.getProperty("os.arch")));
    }
}
