package io.murmuration.benchmarks.ladder;

import static io.murmuration.benchmarks.ladder.LadderProcess.JSON;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.idle.Traffic;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.JvmOption;
import io.murmuration.benchmarks.measure.Turns;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Runs one or two {@link LadderProcess}es, and measures them in alternating windows. Not thread-safe. */
final class Ladder {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final int WARM_UP_MILLIS = 1_000;
    private static final List<String> JVM = List.of(
            // Unlike -Xms, this follows a smaller -Xmx on the command line.
            "-XX:InitialRAMPercentage=100",
            "-Xmx3g",
            "-Xmn256m",
            "-XX:MetaspaceSize=256m",
            // A compiler thread that ended would take its CPU time along. Several of them shorten the warm-up.
            "-XX:-UseDynamicNumberOfCompilerThreads",
            "-XX:CICompilerCount=6");

    private final List<JvmNode> sides;
    private final int windows;
    private final int windowMillis;
    private List<Integer> ports = List.of();

    /** The measurements. */
    interface Body {
        void run(Ladder ladder) throws Exception;
    }

    private Ladder(List<JvmNode> sides, int windows, int windowMillis) {
        this.sides = sides;
        this.windows = windows;
        this.windowMillis = windowMillis;
    }

    /** Runs the body with a side for each class path. */
    static void run(ClusterOptions options, List<String> classPaths, int windows, int windowMillis, Body body)
            throws Exception {
        run(options, Map.of(), classPaths, windows, windowMillis, body);
    }

    /** Likewise, with further settings for the nodes. */
    static void run(
            ClusterOptions options,
            Map<String, String> more,
            List<String> classPaths,
            int windows,
            int windowMillis,
            Body body)
            throws Exception {
        Map<String, String> defaults = new HashMap<>(settings(windowMillis));
        defaults.putAll(CountingMailbox.SETTINGS);
        defaults.putAll(more);
        Setup setup = options.setup(JVM, defaults);
        String[] settings =
                setup.settings().entrySet().stream().map(each -> "-D" + each).toArray(String[]::new);
        try (JvmCluster jvms = JvmCluster.createIn(setup.folder())) {
            List<String> temporary = List.of("-Djava.io.tmpdir=" + Files.createDirectory(jvms.folder("data")));
            jvms.options(JvmOption.withDefaults(temporary, setup.jvm()).toArray(String[]::new));
            for (String classPath : classPaths) {
                jvms.node(jvms.nodes().isEmpty() ? "this" : "other", LadderProcess.class, settings)
                        .classPath(classPath);
            }
            jvms.run(() -> {
                jvms.startAll(TIMEOUT);
                body.run(new Ladder(jvms.nodes(), windows, windowMillis));
                // Profilers write their files at a graceful exit.
                jvms.nodes().forEach(JvmNode::terminate);
                jvms.nodes().forEach(side -> side.awaitExit(TIMEOUT));
            });
        }
    }

    /** A side is paused during the other's window, which must not look like a failure. */
    private static Map<String, String> settings(int windowMillis) {
        return Map.ofEntries(
                Map.entry("murmuration.election-timeout", (3_000 + 2L * windowMillis) + "ms"),
                Map.entry("pekko.cluster.failure-detector.acceptable-heartbeat-pause", "10m"),
                Map.entry("pekko.remote.artery.advanced.instruments.0", Traffic.class.getName()),
                Map.entry("murmuration.ask-timeout", "60s"),
                Map.entry("murmuration.entities.memory-max", "128MiB"),
                Map.entry("murmuration.bootstrap.management", "off"),
                Map.entry("murmuration.http.port", "0"),
                Map.entry("murmuration.http.requests-max", "2048"));
    }

    /** Starts and fills a service on each side. */
    void start(Service... services) throws Exception {
        ports = FreePorts.take(6 * sides.size());
        askAll(side -> "start "
                + JSON.valueToTree(new LadderProcess.Start(services[side], ports.subList(6 * side, 6 * side + 6))));
    }

    /** The admin APIs of the first side's nodes, which need {@code murmuration.bootstrap.management = on}. */
    List<String> adminUrls() {
        return ports.subList(3, 6).stream()
                .map(port -> "http://127.0.0.1:" + port)
                .toList();
    }

    /** Loads all sides at once. A load is a request of {@link LadderProcess} and the number in flight. */
    void warmUp(String load, int seconds) throws Exception {
        for (long start = System.nanoTime(); System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds); ) {
            askAll(side -> load + " " + WARM_UP_MILLIS);
        }
    }

    /** Continues the load until keys expire on each side where they should. */
    void awaitExpiry(String load, int retainSeconds) throws Exception {
        for (int seconds = 0; askAll(side -> "awaits-expiry").contains("true"); seconds++) {
            Checks.check(seconds < 2L * retainSeconds + 60, "Keys have not expired after " + seconds + " s.");
            warmUp(load, 1);
        }
    }

    /** Records each side with JFR until the next call, or until its service stops. */
    void record(Path prefix) throws Exception {
        askAll(side -> "record " + prefix + "-" + sides.get(side).name() + ".jfr");
    }

    /** Returns the series of each side. A side runs only in its own windows, so its background work counts. */
    List<Series> measure(String load) throws Exception {
        return measure(load, List.of());
    }

    /** Likewise, with further processes that belong to the first side, and are paused with it. */
    List<Series> measure(String load, List<ProcessHandle> companions) throws Exception {
        Series own = new Series(new ArrayList<>());
        if (sides.size() == 1) {
            while (own.readings().size() <= windows) {
                own.readings().add(window(0, load));
            }
            return List.of(own);
        }
        Series other = new Series(new ArrayList<>());
        List<ProcessHandle> first = new ArrayList<>(companions);
        first.add(sides.get(0).handle());
        try (Turns turns = new Turns(() -> first, () -> List.of(sides.get(1).handle()))) {
            while (own.readings().size() <= windows) {
                own.readings().add(turns.side(() -> window(0, load)));
                other.readings().add(turns.base(() -> window(1, load)));
            }
        }
        return List.of(own, other);
    }

    /** The first side alone. The other one stays idle. */
    Ladder first() {
        return new Ladder(sides.subList(0, 1), windows, windowMillis);
    }

    /** See {@link FeedConsumer#latencies}. */
    String eventLatencies(int node) throws Exception {
        return JSON.readValue(answer(sides.get(0).ask("latency " + node + " " + windows * windowMillis)), String.class);
    }

    /** Checks the balances and retries of each side, and stops its nodes. */
    void stop() throws Exception {
        askAll(side -> "stop");
    }

    private Costs window(int side, String load) throws Exception {
        return JSON.readValue(answer(sides.get(side).ask(load + " " + windowMillis)), Costs.class);
    }

    private List<String> askAll(IntFunction<String> request) throws Exception {
        List<CompletableFuture<String>> asked = IntStream.range(0, sides.size())
                .mapToObj(side -> sides.get(side).ask(request.apply(side)))
                .toList();
        List<String> answers = new ArrayList<>();
        for (CompletableFuture<String> each : asked) {
            answers.add(answer(each));
        }
        return answers;
    }

    private static String answer(CompletableFuture<String> asked) throws Exception {
        String answer = asked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Checks.check(!answer.startsWith("!"), answer);
        return answer;
    }
}
