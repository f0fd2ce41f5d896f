package io.murmuration.benchmarks.entities;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Pairs;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what an event costs its command, and how fast consumers get it. */
@Command(
        name = "run feed",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures the feed of entities of about 200 bytes, on disk on three local members.")
final class FeedBenchmark implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--warm-up", description = "Seconds of load on each side before it is measured.")
    private int warmUp = 35;

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 9;

    @Option(names = "--window", description = "Milliseconds of each window.")
    private int windowMillis = 3_000;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private FeedBenchmark() {}

    public static void main(String[] words) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), words));
    }

    static int run(PrintWriter out, String... words) {
        return new CommandLine(new FeedBenchmark()).setOut(out).execute(words);
    }

    @Override
    public Integer call() throws Exception {
        if (repeat < 1 || windowMillis < 1 || warmUp < 0) {
            throw new ParameterException(spec.commandLine(), "Times and rounds must be positive.");
        }
        try (JvmCluster scratch = JvmCluster.create();
                CounterCluster cluster = RowsBenchmark.startOnDisk(options, scratch, FeedNode.class)) {
            cluster.run(() -> measure(cluster, spec.commandLine().getOut()));
        }
        return 0;
    }

    private void measure(CounterCluster cluster, PrintWriter out) throws Exception {
        for (String group : List.of("feed", "silent")) {
            answer(cluster.node("n1"), "lead " + group + " 0");
            write(cluster, group, windowMillis + 1_000 * warmUp);
        }
        Pairs.compare(
                out,
                "Writes with one event against none",
                repeat,
                () -> write(cluster, "feed", windowMillis),
                () -> write(cluster, "silent", windowMillis));
        Pairs.compare(
                out,
                "Events that a follower reads against events written",
                repeat,
                () -> read(cluster),
                () -> write(cluster, "feed", windowMillis));
        for (String node : List.of("n1", "n2")) {
            String[] nanos = answer(cluster.node(node), "latency feed " + repeat * windowMillis)
                    .split(" ", -1);
            double reply = Long.parseLong(nanos[0]) / 1e6;
            double event = Long.parseLong(nanos[1]) / 1e6;
            out.printf(
                    Locale.ROOT,
                    "A lone command on %s: reply after %.2f ms, event after %.2f ms, ratio %.2f%n",
                    node.equals("n1") ? "the leader" : "a follower",
                    reply,
                    event,
                    event / reply);
        }
    }

    static Pairs.Sample write(CounterCluster cluster, String group, int millis) throws Exception {
        CpuTimes before = CpuTimes.now(cluster.processes());
        Recorder.Measured measured =
                CounterCluster.measured(cluster.node("n1").ask("put " + group + " " + millis), TIMEOUT);
        Checks.check(measured.failures() == 0, measured.failures() + " requests failed: " + measured.failure());
        for (JvmNode node : cluster.nodes()) {
            answer(node, "catch-up " + group + " 0");
        }
        return Pairs.Sample.of(measured.answers(), before, CpuTimes.now(cluster.processes()));
    }

    private Pairs.Sample read(CounterCluster cluster) throws Exception {
        CpuTimes before = CpuTimes.now(cluster.processes());
        long events = Long.parseLong(answer(cluster.node("n2"), "read feed " + windowMillis));
        return Pairs.Sample.of(events, before, CpuTimes.now(cluster.processes()));
    }

    static String answer(JvmNode node, String request) throws Exception {
        String answer = node.ask(request).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Checks.check(!answer.startsWith("!"), answer);
        return answer;
    }
}
