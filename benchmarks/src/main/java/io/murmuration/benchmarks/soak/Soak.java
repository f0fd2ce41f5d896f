package io.murmuration.benchmarks.soak;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.measure.JvmOption;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command line of the soak test, whose steps are in {@link SoakRun}. */
@Command(
        name = "run soak",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = {
            "Loads three nodes with 256 MB of heap at 70%% of their capacity. Meanwhile it kills a leader, refills a"
                    + " wiped node and takes a backup.",
            "Exits with 0 only if the state matches a model, early idempotency keys still deduplicate, and under"
                    + " 0.1%% of the commands fail."
        })
final class Soak implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seconds", description = "The length of the load. It lasts longer if the faults do.")
    private int seconds = 3_600;

    @Option(names = "--rate", description = "The commands per second, or 0 for 70%% of the measured capacity.")
    private int rate;

    @Option(names = "--key-seconds", description = "The time after which an idempotency key expires.")
    private int keySeconds = 1_800;

    @Option(names = "--timers", description = "The permanent entities, each with a pending timer.")
    private int timers = 1_000_000;

    @Option(names = "--shards", description = "The shards of the service.")
    private int shards = 16;

    @Option(names = "--timeout", description = "The seconds after which a command without a reply has failed.")
    private int timeout = 30;

    @Option(names = "--out", description = "The directory for report.html and the nodes' logs.")
    private Path directory = Path.of("target", "soak");

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private Soak() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new Soak()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws IOException {
        requireWithin("--seconds", seconds, 10, 80_000);
        requireWithin("--rate", rate, 0, 1_000_000);
        requireWithin("--key-seconds", keySeconds, 300, 86_400);
        requireWithin("--timers", timers, 1, 10_000_000);
        requireWithin("--shards", shards, 1, ShardedGroup.SHARDS_MAX);
        requireWithin("--timeout", timeout, 1, 120);
        Path file = directory.resolve("report.html");
        try {
            Files.createDirectories(directory);
            Files.writeString(file, "The soak has not finished.");
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(), "Cannot write " + file + " (" + e + "). Choose another --out.", e);
        }

        CounterCluster.Setup setup = options.setup(SoakCluster.JVM, Map.of());
        SoakCluster.Build build = SoakCluster.Build.own();
        SoakRun.Plan plan =
                new SoakRun.Plan(seconds, rate, timers, Duration.ofSeconds(timeout), Duration.ofSeconds(keySeconds));
        SoakVerdict verdict = new SoakVerdict();
        SoakReport report = new SoakReport(spec.commandLine().getOut());
        report.step(
                "Starting three nodes with %d shards on %d cores and Java %s. Commands time out after %d s,"
                        + " and keys expire after %,d s.",
                shards, Runtime.getRuntime().availableProcessors(), Runtime.version(), timeout, keySeconds);
        report.step(
                "JVM options: %s. Settings: %s.",
                String.join(" ", JvmOption.withDefaults(build.options(), setup.jvm())),
                setup.settings().isEmpty() ? "the defaults" : setup.settings());
        try (SoakCluster cluster =
                new SoakCluster(setup, build, shards, plan.keyTime(), Duration.ofSeconds(Math.max(600, seconds / 2)))) {
            try {
                report.step("The logs are in %s.", cluster.logInto(directory));
                new SoakRun(plan, cluster, cluster.start(), verdict, report).run();
            } catch (Exception e) {
                // Further lines would repeat a node's log.
                String message = Objects.requireNonNullElse(e.getMessage(), e.toString());
                verdict.violated("The run ended early", message.split("\n", 2)[0]);
            }
            report.finish(verdict, file);
            return verdict.exitCode();
        }
    }

    private void requireWithin(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw new ParameterException(
                    spec.commandLine(), option + " is " + value + "; it must be from " + least + " to " + most + ".");
        }
    }
}
