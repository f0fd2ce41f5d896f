package io.murmuration.benchmarks.baseline;

import io.murmuration.benchmarks.Checkouts;
import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.Operation;
import io.murmuration.benchmarks.entities.EntityNode;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Pairs;
import io.murmuration.benchmarks.measure.Pairs.Sample;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.File;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares this build with another one, on a counter that uses no optional feature. */
@Command(
        name = "run baseline",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Compares the plain counter of this build with that of another, in alternating windows.")
final class BaselineBenchmark implements Callable<Integer> {
    private static final Duration WINDOW = Duration.ofMillis(500);
    private static final Duration CORE_WINDOW = Duration.ofMillis(25);
    private static final int CORE_WARM_UP_COMMANDS = 10_000_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "CHECKOUT", description = "The root of another checkout, after \"mvn compile\".")
    private Path checkout = Path.of("");

    @Option(names = "--cores", description = "Measures the Log and Machine cores on one thread, instead of clusters.")
    private boolean cores;

    @Option(names = "--entities", description = "Measures 10,000 plain entities in the heap, instead of the counter.")
    private boolean entities;

    @Option(names = "--warm-up", description = "Seconds of load for each cluster before the first window.")
    private int warmUp = 120;

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 60;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private BaselineBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new BaselineBenchmark()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (repeat < 1) {
            throw new ParameterException(spec.commandLine(), "--repeat must be positive.");
        }
        String own = System.getProperty("java.class.path");
        String other = baselineClasses() + own;
        PrintWriter out = spec.commandLine().getOut();
        if (cores) {
            compareCore(out, "LeaderBenchmark", "commitProposals", own, other);
            compareCore(out, "FollowerBenchmark", "appendEntries", own, other);
            compareCore(out, "FoldBenchmark", "foldSlice", own, other);
        } else {
            compareClusters(out, other);
        }
        return 0;
    }

    /** These hide this build's classes, so both sides run the same benchmark code and libraries. */
    private String baselineClasses() {
        StringBuilder entries = new StringBuilder();
        for (Path classes : Checkouts.classes(checkout.toAbsolutePath(), List.of("persistence", "cluster-bootstrap"))) {
            if (!Files.isDirectory(classes.resolve("io/murmuration"))) {
                throw new ParameterException(
                        spec.commandLine(), classes + " has no classes. Run \"mvn compile\" in " + checkout + ".");
            }
            entries.append(classes).append(File.pathSeparator);
        }
        return entries.toString();
    }

    private void compareClusters(PrintWriter out, String classPath) throws Exception {
        Setup setup = options.setup(List.of("-Xms1g", "-Xmx1g", "-XX:+UseSerialGC"), Map.of());
        try (CounterCluster own = cluster(setup);
                CounterCluster other = cluster(setup)) {
            other.nodes().forEach(node -> node.classPath(classPath));
            own.run(() -> other.run(() -> {
                long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(2L * warmUp);
                do {
                    window(own);
                    window(other);
                } while (System.nanoTime() < end);
                Pairs.compare(
                        out,
                        "This build against the baseline, 64 in flight",
                        repeat,
                        () -> window(own),
                        () -> window(other));
            }));
        }
    }

    private CounterCluster cluster(Setup setup) {
        return entities ? new CounterCluster(setup, 3, EntityNode.class, EntityNode.class) : new CounterCluster(setup);
    }

    private Sample window(CounterCluster cluster) throws Exception {
        JvmNode leader = cluster.node(entities ? "n1" : cluster.leader());
        if (entities) {
            leader.ask("size").thenCompose(size -> leader.ask("lead n1")).get(1, TimeUnit.MINUTES);
        }
        CpuTimes before = CpuTimes.now(cluster.processes());
        Recorder.Measured load = entities
                ? CounterCluster.measured(leader.ask("put 10000 64 " + WINDOW.toMillis()), Duration.ofMinutes(1))
                : CounterCluster.load(List.of(leader), Operation.of("add"), 64, 64, WINDOW, 0);
        Sample sample = Sample.of(load.answers(), before, CpuTimes.now(cluster.processes()));
        if (load.failures() > 0) {
            throw new IllegalStateException(load.failures() + " commands failed: " + load.failure());
        }
        return sample;
    }

    private void compareCore(PrintWriter out, String name, String step, String own, String other) throws Exception {
        try (URLClassLoader ownClasses = loader(own);
                URLClassLoader otherClasses = loader(other)) {
            Callable<Sample> side = core(ownClasses, name, step);
            Callable<Sample> base = core(otherClasses, name, step);
            for (long done = 0; done < CORE_WARM_UP_COMMANDS; ) {
                done += Math.min(side.call().commands(), base.call().commands());
            }
            Pairs.compare(out, name + ", this build against the baseline", repeat, side, base);
        }
    }

    private static URLClassLoader loader(String classPath) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Runs a JMH benchmark's step without JMH, which cannot alternate between builds. A step checks its result. */
    private static Callable<Sample> core(ClassLoader classes, String name, String step) throws Exception {
        String className = "io.murmuration.benchmarks.rules." + name;
        int commands = Class.forName(className)
                .getMethod(step)
                .getAnnotation(OperationsPerInvocation.class)
                .value();
        Object benchmark = classes.loadClass(className).getConstructor().newInstance();
        benchmark.getClass().getMethod("prepare").invoke(benchmark);
        Method method = benchmark.getClass().getMethod(step);
        return () -> {
            CpuTimes before = CpuTimes.now(Stream.of(ProcessHandle.current()));
            long cpu = THREADS.getCurrentThreadCpuTime();
            long steps = 0;
            do {
                method.invoke(benchmark);
                steps++;
            } while (System.nanoTime() - before.at() < CORE_WINDOW.toNanos());
            cpu = THREADS.getCurrentThreadCpuTime() - cpu;
            Sample process = Sample.of(steps * commands, before, CpuTimes.now(Stream.of(ProcessHandle.current())));
            return new Sample(process.commands(), process.nanos(), cpu, process.others());
        };
    }
}
