package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Peak.Outcome;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Offers three nodes more commands than they can apply. This process paces the calls, and spreads them evenly. */
@Command(
        name = "run overload",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures answered against offered commands on three local nodes, through Java and HTTP.")
final class OverloadBenchmark implements Callable<Integer> {
    private static final int KEYS = 1_000;
    private static final int IN_FLIGHT = 256;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--fold-micros", description = "The time that each fold takes, without using a processor.")
    private int foldMicros = 4_000;

    @Option(names = "--entities", description = "Uses entities instead of a plain state.")
    private boolean entities;

    @Option(names = "--loads", split = ",", description = "The peaks, in multiples of the capacity.")
    private List<Double> loads = List.of(1.0, 2.0, 3.0, 5.0);

    @Option(names = "--seconds", description = "The length of each peak.")
    private int seconds = 20;

    @Option(names = "--timeout", description = "The timeout of each command, in seconds.")
    private int timeoutSeconds = 5;

    @Option(names = "--warm-up", description = "Seconds of load before the first measurement.")
    private int warmUp = 40;

    @Option(names = "--picture", description = "An SVG file for the plot.")
    private @Nullable Path picture;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private final AtomicInteger calls = new AtomicInteger();

    private OverloadBenchmark() {}

    public static void main(String[] arguments) {
        // On two cores, the JDK's HTTP client would otherwise start a thread for each response.
        System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new OverloadBenchmark()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (foldMicros < 0 || warmUp < 1 || seconds < 1 || timeoutSeconds < 1 || Collections.min(loads) <= 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--loads, --seconds, --timeout and --warm-up must be positive, and --fold-micros at least 0.");
        }
        Map<String, String> settings = Map.of(
                OverloadNode.FOLD_MICROS,
                String.valueOf(foldMicros),
                OverloadNode.ENTITIES,
                String.valueOf(entities),
                "murmuration.ask-timeout",
                timeoutSeconds + "s",
                "murmuration.http.port",
                "0");
        try (CounterCluster cluster = new CounterCluster(
                options.setup(List.of("-Xmx1g", "-XX:+UseSerialGC"), settings), OverloadNode.class)) {
            cluster.run(() -> measure(cluster));
        }
        return 0;
    }

    private void measure(CounterCluster cluster) throws Exception {
        cluster.leader();
        List<JvmNode> nodes = cluster.nodes();
        Supplier<CompletableFuture<Outcome>> java = () -> {
            int call = calls.getAndIncrement();
            return nodes.get(call % nodes.size()).ask("k" + call % KEYS).thenApply(Outcome::valueOf);
        };
        Supplier<CompletableFuture<Outcome>> http = http(nodes);
        answeredPerSecond(http, Duration.ofSeconds(warmUp).multipliedBy(3).dividedBy(4));
        answeredPerSecond(java, Duration.ofSeconds(warmUp).dividedBy(4));
        double capacity = answeredPerSecond(java, Duration.ofSeconds(seconds).dividedBy(2));
        Checks.check(capacity >= 2, "The group answers almost nothing. Lower --fold-micros.");
        print("Capacity: %,.0f commands per second, with %d in flight", capacity, IN_FLIGHT);

        long term = Checks.number(nodes.get(0), "term");

        Map<String, List<Peak>> lines = new LinkedHashMap<>();
        lines.put("Java", peaks(cluster, "Java", java, capacity));
        lines.put("HTTP", peaks(cluster, "HTTP", http, capacity));
        print("%nElections: %d", Checks.number(nodes.get(0), "term") - term);
        if (picture != null) {
            Picture.drawPeaks(lines, capacity, picture);
        }
    }

    private static double answeredPerSecond(Supplier<CompletableFuture<Outcome>> caller, Duration time) {
        return new ClosedLoop(() ->
                        caller.get().thenAccept(outcome -> Checks.check(outcome == Outcome.ANSWERED, outcome.name())))
                .run(IN_FLIGHT, time)
                .toCompletableFuture()
                .join()
                .perSecond();
    }

    /** Half of the capacity is offered before and between the peaks. */
    private List<Peak> peaks(
            CounterCluster cluster, String api, Supplier<CompletableFuture<Outcome>> caller, double capacity) {
        long usual = Math.round(capacity / 2);
        Duration time = Duration.ofSeconds(seconds);
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        Peak normal = Peak.offer(caller, usual, time.dividedBy(2)).join();
        print("%n%s at 0.5: %s", api, normal);
        List<Peak> line = new ArrayList<>(List.of(normal));
        for (double load : loads) {
            CpuTimes start = CpuTimes.now(cluster.processes());
            CompletableFuture<Peak> during = Peak.offer(caller, (long) Math.ceil(load * capacity), time);
            CpuTimes end = CpuTimes.now(cluster.processes());
            var _ = Peak.offer(caller, usual, timeout);
            Peak after = Peak.offer(caller, usual, timeout.dividedBy(2)).join();
            Peak peak = during.join();
            line.add(peak);
            print("%s at %.1f: %s", api, load, peak);
            print("  %.2f of the capacity%s", peak.answered() / capacity, goal(load));
            print(
                    "  one timeout later: %.1f%% answered, p50 %.2f and p99 %.2f times the normal latency",
                    after.percent(Outcome.ANSWERED), after.p50() / normal.p50(), after.p99() / normal.p99());
            print(
                    "  percent of a core: %s for the nodes and the callers, %d for other processes",
                    end.since(start).stream()
                            .map(used -> 100 * used.toNanos() / (end.at() - start.at()))
                            .toList(),
                    end.othersPercent(start));
        }
        return line;
    }

    private static String goal(double load) {
        return load == 2 ? " (goal: 0.80, and under 1% unknown)" : load == 5 ? " (goal: 0.50)" : "";
    }

    /** The client opens a connection whenever all others are busy, and waits one second longer than the node. */
    private Supplier<CompletableFuture<Outcome>> http(List<JvmNode> nodes) throws Exception {
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .executor(Runnable::run)
                .build();
        List<URI> uris = new ArrayList<>();
        for (JvmNode node : nodes) {
            uris.add(URI.create("http://127.0.0.1:" + Checks.number(node, "port") + "/add"));
        }
        return () -> {
            int call = calls.getAndIncrement();
            HttpRequest request = HttpRequest.newBuilder(uris.get(call % uris.size()))
                    .timeout(Duration.ofSeconds(timeoutSeconds + 1L))
                    .header("Request-Timeout", String.valueOf(timeoutSeconds))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"k" + call % KEYS + "\"}"))
                    .build();
            return client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .handle((response, lost) -> lost == null ? outcomeOf(response) : Outcome.UNKNOWN);
        };
    }

    private static Outcome outcomeOf(HttpResponse<String> response) {
        return switch (response.statusCode()) {
            case 200 -> Outcome.ANSWERED;
            case 503 -> {
                Checks.check(response.headers().firstValue("Retry-After").isPresent(), "A 503 has no Retry-After.");
                yield response.body().contains("problem:overloaded") ? Outcome.OVERLOADED : Outcome.FAILED;
            }
            case 504 -> Outcome.UNKNOWN;
            default -> throw new IllegalStateException("A request failed: " + response.body());
        };
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency.
    private void print(String format, Object... values) {
        spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
    }
}
