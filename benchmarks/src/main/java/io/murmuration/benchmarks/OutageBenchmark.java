package io.murmuration.benchmarks;

import io.murmuration.benchmarks.measure.JvmOption;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.PrintWriter;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Kills or pauses one of three nodes under load, and measures the effect on a client process. */
@Command(
        name = "run outage",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Kills or pauses one of three nodes under load, and measures the time without a reply or how long"
                + " the node needs to catch up.")
final class OutageBenchmark implements Callable<Integer> {
    private static final Operation ADD = Operation.of("add");
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final long TIMEOUT_SECONDS = 120;
    /** Under load, a follower always trails the leader's commit index by some commands. */
    private static final long SLACK = 2_048;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--how",
            description = "kill: kills the leader (SIGKILL); stop: pauses it (SIGSTOP); back: restarts a killed"
                    + " follower; wake: resumes a paused follower, which excludes JVM startup" + " (default"
                    + " ${DEFAULT-VALUE}).")
    private String how = "kill";

    @Option(names = "--times", description = "Number of outages (default ${DEFAULT-VALUE}).")
    private int times = 5;

    @Option(names = "--outstanding", description = "Requests in flight (default ${DEFAULT-VALUE}).")
    private int outstanding = 64;

    @Option(names = "--payload", description = "Bytes of padding in each command (default ${DEFAULT-VALUE}).")
    private int payload = 64;

    @Option(
            names = "--away",
            description = "back, wake: seconds for which the follower is down (default ${DEFAULT-VALUE}).")
    private int away = 60;

    @Option(
            names = "--seconds",
            description = "Seconds of load around each outage, which begins after the first quarter; back, wake:"
                    + " before and after the return (default ${DEFAULT-VALUE}).")
    private int seconds = 8;

    @Option(names = "--warm-up", description = "Seconds of load before the first outage (default ${DEFAULT-VALUE}).")
    private int warmUp = 20;

    @Option(
            names = "--between",
            description = "kill, stop: seconds of load between two outages (default ${DEFAULT-VALUE}).")
    private int between = 10;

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

    private OutageBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                arguments));
    }

    static int run(PrintWriter out, PrintWriter errors, String... arguments) {
        return new CommandLine(new OutageBenchmark()).setOut(out).setErr(errors).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (!List.of("kill", "stop", "back", "wake").contains(how)) {
            throw new ParameterException(
                    spec.commandLine(), "--how is " + how + "; it must be kill, stop, back or wake.");
        }
        if (times < 1 || outstanding < 1 || payload < 0 || away < 1 || seconds < 1 || between < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--times, --outstanding, --away, --seconds and --between must be positive,"
                            + " and --payload must not be negative.");
        }
        List<String> options = new ArrayList<>(List.of("-Xmx" + heap, "-Djava.net.preferIPv4Stack=true"));
        options.addAll(jvm);
        CounterCluster.Setup setup = new CounterCluster.Setup(3, 1, true, folder, options, settings);
        PrintWriter out = spec.commandLine().getOut();
        try (CounterCluster cluster = new CounterCluster(setup)) {
            cluster.run(() -> {
                load(cluster, Duration.ofSeconds(warmUp));
                if (how.equals("back") || how.equals("wake")) {
                    comeBack(cluster, out);
                } else {
                    failover(cluster, out);
                }
            });
        }
        return 0;
    }

    /** Generates load from the client, so that it does not depend on which node leads. */
    private Recorder.Measured load(CounterCluster cluster, Duration time) throws Exception {
        return CounterCluster.load(List.of(cluster.client()), ADD, outstanding, payload, time, 0);
    }

    private boolean kills() {
        return how.equals("kill") || how.equals("back");
    }

    private void takeAway(JvmNode node) {
        if (kills()) {
            node.kill();
        } else {
            node.pause();
        }
    }

    private void bringBack(JvmNode node) {
        if (kills()) {
            node.begin();
        } else {
            node.resume();
        }
    }

    /** Measures the longest time without a reply after the leader fails. */
    private void failover(CounterCluster cluster, PrintWriter out) throws Exception {
        List<Double> gaps = new ArrayList<>();
        Duration time = Duration.ofSeconds(seconds);
        for (int turn = 0; turn < times; turn++) {
            if (turn > 0) {
                // Let the previous leader catch up and warm up.
                load(cluster, Duration.ofSeconds(between));
            }
            JvmNode leader = cluster.node(cluster.leader());
            CompletableFuture<String> load =
                    cluster.client().ask(CounterLoad.request(ADD, outstanding, payload, time, 0));
            TimeUnit.MILLISECONDS.sleep(time.toMillis() / 4);
            takeAway(leader);
            Recorder.Measured measured = CounterCluster.measured(load, time);
            gaps.add(measured.gap() / 1e3);
            out.printf(
                    Locale.ROOT,
                    "%s %s: %.0f ms without a reply; %,d commands succeeded in %.1f s, %,d failed%s%n",
                    how,
                    leader.name(),
                    measured.gap() / 1e3,
                    measured.answers(),
                    measured.seconds(),
                    measured.failures(),
                    measured.failures() > 0 ? ": " + measured.failure() : "");
            bringBack(leader);
            leader.awaitReady(Duration.ofSeconds(TIMEOUT_SECONDS));
        }
        Collections.sort(gaps);
        out.printf(
                Locale.ROOT,
                "median %.0f ms, longest %.0f ms of %d%n",
                gaps.get(gaps.size() / 2),
                gaps.get(gaps.size() - 1),
                times);
    }

    /** Measures how long a returning follower takes to catch up under load, and the client's p99 meanwhile. */
    private void comeBack(CounterCluster cluster, PrintWriter out) throws Exception {
        Duration time = Duration.ofSeconds(seconds);
        for (int turn = 0; turn < times; turn++) {
            String leader = cluster.leader();
            JvmNode follower = cluster.nodes().stream()
                    .filter(node -> !node.name().equals(leader))
                    .findFirst()
                    .orElseThrow();
            takeAway(follower);
            long missed = load(cluster, Duration.ofSeconds(away)).answers();
            Recorder.Measured without = load(cluster, time);
            missed += without.answers();
            long started = System.nanoTime();
            bringBack(follower);
            CatchUpWatcher catchUp = new CatchUpWatcher(cluster, leader, follower, started);
            List<Recorder.Measured> windows = new ArrayList<>();
            do {
                windows.add(load(cluster, SHORT));
            } while (!catchUp.done());
            Recorder.Measured meanwhile =
                    windows.stream().reduce(Recorder.Measured::and).orElseThrow();
            Recorder.Measured after = load(cluster, time);
            out.printf(
                    Locale.ROOT,
                    "%s %s: ready after %.1f s, caught up after %.1f s; p99 without it %s ms, meanwhile %s ms,"
                            + " afterwards %s ms; %,d commands while it was away, %,d more meanwhile, %,d failed%n"
                            + "  p99 of each second meanwhile: %s%n",
                    how,
                    follower.name(),
                    catchUp.readySeconds,
                    catchUp.caughtUpSeconds,
                    p99Millis(without),
                    p99Millis(meanwhile),
                    p99Millis(after),
                    missed,
                    meanwhile.answers(),
                    meanwhile.failures(),
                    windows.stream().map(OutageBenchmark::p99Millis).collect(Collectors.joining(" ")));
        }
    }

    private static String p99Millis(Recorder.Measured measured) {
        return String.format(Locale.ROOT, "%.1f", measured.percentile(99) / 1e3);
    }

    /** Waits in the background until a follower has caught up with the leader's commit index. */
    private static final class CatchUpWatcher {
        private final CompletableFuture<Void> end;
        private volatile double readySeconds;
        private volatile double caughtUpSeconds;

        CatchUpWatcher(CounterCluster cluster, String leader, JvmNode follower, long started) {
            end = CompletableFuture.runAsync(
                    () -> watch(cluster.node(leader), follower, started), task -> new Thread(task).start());
        }

        private void watch(JvmNode leader, JvmNode follower, long started) {
            follower.awaitReady(Duration.ofSeconds(TIMEOUT_SECONDS));
            readySeconds = (System.nanoTime() - started) / 1e9;
            long committed = number(leader, CounterNode.COMMITTED);
            while (number(follower, CounterNode.APPLIED) < committed) {
                pause();
                committed = number(leader, CounterNode.COMMITTED) - SLACK;
            }
            caughtUpSeconds = (System.nanoTime() - started) / 1e9;
        }

        boolean done() {
            if (end.isCompletedExceptionally()) {
                end.join();
            }
            return end.isDone();
        }

        private static long number(JvmNode node, String request) {
            return Long.parseLong(node.ask(request)
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join());
        }

        private static void pause() {
            try {
                TimeUnit.MILLISECONDS.sleep(50);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }
}
