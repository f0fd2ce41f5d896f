package io.murmuration.benchmarks.soak;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.ladder.Builds;
import io.murmuration.benchmarks.measure.Quartiles;
import io.murmuration.benchmarks.soak.SoakCluster.Build;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntToDoubleFunction;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what starts and restarts cost, with the nodes, data and commands of the {@link Soak}. */
@Command(
        name = "run restart",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures a node's first start, and then a rolling restart and a refill at half of the capacity.")
final class RestartBenchmark implements Callable<Integer> {
    private static final Duration KEY_TIME = Duration.ofMinutes(30);
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(20);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--against", description = "A release from 0.5.0 on, a checkout or a class path.")
    private @Nullable String against;

    @Option(names = "--timers", description = "The entities, each with a pending timer.")
    private int timers = 1_000_000;

    @Option(names = "--shards", description = "The shards of the service.")
    private int shards = 16;

    @Option(names = "--starts", description = "First starts of each build.")
    private int starts = 5;

    @Option(names = "--seconds", description = "The length of the warm-up, and of each period without a restart.")
    private int seconds = 45;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private RestartBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new RestartBenchmark()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        List<Build> builds = builds();
        Setup setup = options.setup(SoakCluster.JVM, Map.of());
        double[][] cpu = new double[builds.size()][starts];
        for (int start = 0; start < starts; start++) {
            for (int side = 0; side < builds.size(); side++) {
                cpu[side][start] = FirstAnswerNode.measure(builds.get(side), setup.folder(), setup.jvm());
            }
        }
        print(
                "CPU seconds until the first answer",
                builds,
                side -> Quartiles.of(DoubleStream.of(cpu[side])).median());

        SoakReport report = new SoakReport(spec.commandLine().getOut());
        List<RollingRestart.Result> results = new ArrayList<>();
        for (Build build : builds) {
            report.step("Starting three nodes of %s.", results.isEmpty() ? "this build" : "the other build");
            try (SoakCluster cluster = new SoakCluster(setup, build, shards, KEY_TIME, STEP_TIMEOUT)) {
                // Both builds get the same load, so that they have as much to catch up with.
                long rate = results.isEmpty() ? 0 : results.get(0).rate();
                results.add(new RollingRestart(cluster, timers, report).run(rate, Duration.ofSeconds(seconds)));
            }
        }
        print(
                "Seconds from a restart until caught up",
                builds,
                side -> results.get(side).restartSeconds());
        print("The same with an empty disk", builds, side -> results.get(side).refillSeconds());
        print("Normal p99 in ms", builds, side -> results.get(side).normalMillis());
        print(
                "p99 during the rolling restart",
                builds,
                side -> results.get(side).rollingMillis());
        print("Failed commands", builds, side -> results.get(side).failed());
        return 0;
    }

    private List<Build> builds() throws Exception {
        if (timers < 1 || shards < 1 || starts < 1 || seconds < 1) {
            throw new ParameterException(spec.commandLine(), "Every count and duration must be positive.");
        }
        try {
            return against == null
                    ? List.of(Build.own())
                    : List.of(Build.own(), new Build(Builds.classPath(against), List.of()));
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
        }
    }

    private void print(String label, List<Build> builds, IntToDoubleFunction figure) {
        double own = figure.applyAsDouble(0);
        double other = figure.applyAsDouble(builds.size() - 1);
        String comparison = builds.size() == 1 ? "" : " against %,.1f" + (other == 0 ? "" : ", ratio %.2f");
        spec.commandLine()
                .getOut()
                .printf(Locale.ROOT, "%s: %,.1f" + comparison + "%n", label, own, other, own / other);
    }
}
