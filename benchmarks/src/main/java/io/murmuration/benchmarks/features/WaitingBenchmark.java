package io.murmuration.benchmarks.features;

import static io.murmuration.benchmarks.measure.Checks.check;
import static io.murmuration.benchmarks.measure.Checks.number;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.features.WaitingNode.Kind;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Pairs;
import io.murmuration.benchmarks.measure.Pairs.Sample;
import io.murmuration.benchmarks.measure.Recorder.Measured;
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

/** Measures what parked waiters cost, and how soon one wakes. The leader generates the load. */
@Command(
        name = "run waiting",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures waiters on three local members and a remote client.")
final class WaitingBenchmark implements Callable<Integer> {
    /** Where the waiters are. */
    enum Place {
        LEADER,
        FOLLOWER,
        CLIENT;

        JvmNode in(CounterCluster cluster) {
            return this == CLIENT ? cluster.client() : cluster.node(this == LEADER ? "n1" : "n2");
        }
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--waiters", description = "Parked waiters.")
    private int waiters = 1_000;

    @Option(names = "--on", split = ",", description = "Where they wait.")
    private List<Place> places = List.of(Place.values());

    @Option(names = "--queries", split = ",", description = "What they wait for.")
    private List<Kind> kinds = List.of(Kind.values());

    @Option(names = "--open", description = "Commands in flight.")
    private int open = 64;

    @Option(names = "--warm-up", description = "Seconds of mixed load before the first window.")
    private int warmUp = 90;

    @Option(names = "--repeat", description = "Rounds of each comparison. Waking is measured ten times as often.")
    private int repeat = 15;

    @Option(names = "--window", description = "Milliseconds of each window.")
    private int windowMillis = 1_000;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private WaitingBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new WaitingBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(out)
                .execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (waiters < 1 || open < 1 || repeat < 1 || windowMillis < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--waiters, --open, --repeat and --window must be positive.");
        }
        Setup members = options.setup(List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC"), Map.of());
        Setup setup = new Setup(3, 1, true, members.folder(), members.jvm(), members.settings());
        try (CounterCluster cluster = new CounterCluster(setup, 3, WaitingNode.class, WaitingNode.class)) {
            cluster.run(() -> measure(cluster, spec.commandLine().getOut()));
        }
        return 0;
    }

    private void measure(CounterCluster cluster, PrintWriter out) throws Exception {
        number(Place.LEADER.in(cluster), "lead n1");
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp);
        for (int turn = 0; System.nanoTime() < end; turn++) {
            JvmNode node = places.get(turn % places.size()).in(cluster);
            withWaiters(node, kinds.get(turn / places.size() % kinds.size()), () -> window(cluster));
            wake(node, 5);
        }
        for (Place place : places) {
            JvmNode node = place.in(cluster);
            awaitCancelledPolls();
            print(out, place, "alone", wake(node, 10 * repeat));
            print(out, place, "among the waiters", withWaiters(node, Kind.DISTINCT, () -> wake(node, 10 * repeat)));
            for (Kind kind : kinds) {
                Pairs.compare(
                        out,
                        String.format(
                                        Locale.ROOT,
                                        "%,d waiters with %s queries on the %s against none, %d in flight",
                                        waiters,
                                        kind,
                                        place,
                                        open)
                                .toLowerCase(Locale.ROOT),
                        repeat,
                        () -> withWaiters(node, kind, () -> window(cluster)),
                        () -> withoutPolls(cluster, place, kind));
            }
        }
    }

    /** Members hold a client's polls for up to 6 T after it has cancelled them, which would slow a base window too. */
    private static void awaitCancelledPolls() throws InterruptedException {
        TimeUnit.SECONDS.sleep(3);
    }

    private Sample withoutPolls(CounterCluster cluster, Place place, Kind kind) throws Exception {
        if (place == Place.CLIENT && kind != Kind.CHANGING) {
            awaitCancelledPolls();
        }
        return window(cluster);
    }

    private <T> T withWaiters(JvmNode node, Kind kind, Callable<T> body) throws Exception {
        number(node, "park " + kind + " " + waiters);
        T result = body.call();
        long parked = number(node, "cancel");
        check(parked == waiters, "Only " + parked + " of " + waiters + " waiters stayed parked.");
        return result;
    }

    private Sample window(CounterCluster cluster) throws Exception {
        CpuTimes before = CpuTimes.now(cluster.processes());
        Measured measured = CounterCluster.measured(
                Place.LEADER.in(cluster).ask("add " + open + " " + windowMillis), Duration.ofMillis(windowMillis));
        check(measured.failures() == 0, measured.failures() + " commands failed: " + measured.failure());
        return Sample.of(measured.answers(), before, CpuTimes.now(cluster.processes()));
    }

    private static String wake(JvmNode node, int rounds) throws Exception {
        String answer = node.ask("wake " + rounds).get(3, TimeUnit.MINUTES);
        check(!answer.startsWith("!"), node.name() + " failed to wake: " + answer);
        return answer;
    }

    private static void print(PrintWriter out, Place place, String company, String micros) {
        String[] medians = micros.split(" ", -1);
        long reply = Long.parseLong(medians[0]);
        long wake = Long.parseLong(medians[1]);
        out.printf(
                Locale.ROOT,
                "A waiter on the %s, %s, wakes %,d us after the command is submitted there, and its reply takes %,d us:"
                        + " ratio %.2f%n",
                place.name().toLowerCase(Locale.ROOT),
                company,
                wake,
                reply,
                (double) wake / reply);
    }
}
