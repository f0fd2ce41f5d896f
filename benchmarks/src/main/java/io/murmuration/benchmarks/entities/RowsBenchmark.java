package io.murmuration.benchmarks.entities;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Pairs;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures the cost of an index, and of ten times the rows. All sides are groups of one cluster. */
@Command(
        name = "run rows",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures rows of about 200 bytes and their index, on disk on three local members.")
final class RowsBenchmark implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--rows", description = "The rows of the smaller tables, which belong to 100 entities.")
    private int rows = 100_000;

    @Option(names = "--warm-up", description = "Seconds of load on each side before it is measured.")
    private int warmUp = 15;

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 9;

    @Option(names = "--window", description = "Milliseconds of each window.")
    private int windowMillis = 3_000;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private RowsBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new RowsBenchmark()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (rows < 1_000 || rows > 100_000_000 || repeat < 1 || windowMillis < 1 || warmUp < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--rows must be from 1000 to 100000000, and times and rounds positive.");
        }

        try (JvmCluster scratch = JvmCluster.create();
                CounterCluster cluster = startOnDisk(options, scratch, RowsNode.class)) {
            cluster.run(() -> {
                fill(cluster, "plain");
                fill(cluster, "indexed");
                compare(cluster, "Writes with one index against none", "put", "indexed", "plain");
                fill(cluster, "large");
                compare(
                        cluster,
                        "Pages of " + RowsNode.PAGE_ROWS + " with ten times the rows",
                        "page",
                        "large",
                        "indexed");
            });
        }
        return 0;
    }

    static CounterCluster startOnDisk(ClusterOptions options, JvmCluster scratch, Class<?> node) throws IOException {
        // RocksDB unpacks its library into the temporary directory, and a killed JVM does not delete it.
        Path temporary = Files.createDirectory(scratch.folder("tmp"));
        var setup = options.setup(
                List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + temporary),
                Map.of("murmuration.entities.storage", "disk"));
        return new CounterCluster(setup, 3, node, node);
    }

    private void fill(CounterCluster cluster, String group) throws Exception {
        ask(cluster.node("n1"), "fill", group, 0).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void compare(CounterCluster cluster, String title, String load, String side, String base) throws Exception {
        for (String group : List.of(side, base)) {
            window(cluster, load, group, windowMillis + 1_000 * warmUp);
        }
        Pairs.compare(
                spec.commandLine().getOut(),
                title,
                repeat,
                () -> window(cluster, load, side, windowMillis),
                () -> window(cluster, load, base, windowMillis));
    }

    /** It lasts until the followers have applied its commands. */
    private Pairs.Sample window(CounterCluster cluster, String load, String group, int millis) throws Exception {
        CpuTimes before = CpuTimes.now(cluster.processes());
        Recorder.Measured measured = CounterCluster.measured(ask(cluster.node("n1"), load, group, millis), TIMEOUT);
        Checks.check(measured.failures() == 0, measured.failures() + " requests failed: " + measured.failure());
        for (JvmNode node : cluster.nodes()) {
            ask(node, "catch-up", group, 0).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        return Pairs.Sample.of(measured.answers(), before, CpuTimes.now(cluster.processes()));
    }

    private CompletableFuture<String> ask(JvmNode node, String request, String group, int millis) {
        return node.ask(request + " " + group + " " + (group.equals("large") ? 10 * rows : rows) + " " + millis)
                .thenApply(answer -> {
                    Checks.check(!answer.startsWith("!"), answer);
                    return answer;
                });
    }
}
