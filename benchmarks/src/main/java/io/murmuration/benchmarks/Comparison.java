package io.murmuration.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.Driver.Load;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Compares Murmuration with one other system at a time. Both keep running and alternate under load, because a machine's
 * speed can change from minute to minute. Idle systems use CPU too, so only Murmuration's variants run beside them.
 */
@Command(
        name = "run compare",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Compares Murmuration with other systems in alternating windows, on three nodes each.")
final class Comparison implements Callable<Integer> {
    private static final String OURS = "murmuration";
    private static final int PORTS_EACH = 100;
    private static final Map<String, Load> LOADS = Map.of(
            "1", new Load("add", 1, 64),
            "64", new Load("add", 64, 64),
            "256", new Load("add", 256, 64),
            "1KiB", new Load("add", 64, 1024),
            "read", new Load("read", 64, 0));

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--with", split = ",", description = "The other systems, as the driver names them.")
    private List<String> with = List.of("jgroups", "aeron", "jraft", "ratis", "etcd");

    @Option(
            names = "--variants",
            split = ",",
            description = "Configurations of Murmuration to measure beside its defaults: tls, links or no-metrics.")
    private List<String> variants = List.of();

    @Option(
            names = "--loads",
            split = ",",
            description = "The workloads: 1, 64 or 256 commands in flight, 64 commands of 1KiB, or 64 of read.")
    private List<String> loads = List.of("1", "64", "256", "1KiB", "read");

    @Option(
            names = "--pause",
            split = ",",
            description = "Systems to pause (SIGSTOP) during Murmuration's windows because they poll while idle."
                    + " Windows"
                    + " must be shorter than their timeouts.")
    private List<String> pause = List.of("aeron");

    @Option(names = "--seconds", description = "Window length in seconds.")
    private int seconds = 3;

    @Option(names = "--warm-up", description = "Seconds of load for each system before its first window.")
    private int warmUp = 120;

    @Option(names = "--repeat", description = "Windows per workload.")
    private int repeat = 5;

    @Option(
            names = "--others-max",
            description = "Marks a window if other work used more than this percentage of a core.")
    private long othersMax = 10;

    @Option(names = "--port", description = "The first port. Each system uses 100.")
    private int port = 21_000;

    @Parameters(
            arity = "0..*",
            paramLabel = "DRIVER",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "The command that runs a system (default: benchmarks/peers/drive).")
    private List<String> driver = new ArrayList<>();

    private Comparison() {}

    /** Murmuration's median throughput and p50, each divided by the other system's. */
    record Ratio(Medians ours, Medians theirs, double perSecond, double p50) {
        Ratio(Medians ours, Medians theirs) {
            this(ours, theirs, (double) ours.perSecond() / theirs.perSecond(), (double) ours.p50() / theirs.p50());
        }

        String rows() {
            return String.format(Locale.ROOT, "%s%n%s%n%57.2f x %27.2f x", ours.row(), theirs.row(), perSecond, p50);
        }
    }

    /** The results against one system. */
    record Pair(String system, String settings, List<Window> windows, List<Ratio> ratios) {}

    public static void main(String[] arguments) {
        System.exit(run(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                arguments));
    }

    static int run(PrintWriter out, PrintWriter errors, String... arguments) {
        return new CommandLine(new Comparison()).setOut(out).setErr(errors).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (seconds < 1 || repeat < 1) {
            throw new ParameterException(spec.commandLine(), "--seconds and --repeat must be positive.");
        }
        if (with.contains(OURS)) {
            throw new ParameterException(
                    spec.commandLine(), "--with lists only the other systems." + " Remove " + OURS + ".");
        }
        if (!Collections.disjoint(with, variants)
                || variants.contains(OURS)
                || Set.copyOf(variants).size() < variants.size()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--variants is " + variants + ". List each once, and not " + OURS + " or another system.");
        }
        loads.forEach(this::load);
        if (driver.isEmpty()) {
            driver = List.of(System.getProperty("benchmarks.driver", "benchmarks/peers/drive"));
            if (!canRunAll()) {
                return CommandLine.ExitCode.USAGE;
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        List<Pair> pairs = new ArrayList<>();
        List<Driver> ours = new ArrayList<>();
        try {
            for (String variant :
                    Stream.concat(Stream.of(OURS), variants.stream()).toList()) {
                Driver next = new Driver(driver, variant, port + PORTS_EACH * ours.size());
                ours.add(next);
                out.println(variant + ": " + next.settings());
                warmUp(next);
            }
            for (String system : with) {
                try (Driver theirs = new Driver(driver, system, port + PORTS_EACH * (ours.size() + pairs.size()))) {
                    pairs.add(compare(ours, theirs, system, out));
                }
            }
        } catch (IOException failure) {
            spec.commandLine().getErr().println(failure.getMessage());
        } finally {
            ours.forEach(Driver::close);
        }
        out.println(new ObjectMapper().writeValueAsString(Map.of("benchmark", "compare", "pairs", pairs)));
        boolean failed =
                pairs.stream().flatMap(pair -> pair.windows().stream()).anyMatch(window -> window.failures() > 0);
        return failed || pairs.size() < with.size() ? 1 : 0;
    }

    /** Lets the default driver report a missing system now, instead of half an hour into the run. */
    private boolean canRunAll() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(driver);
        command.add("--check");
        command.addAll(variants);
        command.addAll(with);
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }

    private void warmUp(Driver system) throws IOException {
        for (int i = 0; i * seconds < warmUp; i++) {
            Window unused = system.measure(load(loads.get(i % loads.size())), seconds, othersMax);
        }
    }

    private Pair compare(List<Driver> ours, Driver theirs, String system, PrintWriter out) throws Exception {
        String settings = theirs.settings();
        out.printf("%n%s: %s%n%s%n", system, settings, Window.HEAD);
        warmUp(theirs);
        List<Driver> order = new ArrayList<>(ours);
        order.add(theirs);
        List<Window> windows = new ArrayList<>();
        for (int pass = 0; pass < repeat; pass++) {
            for (String load : loads) {
                for (Driver next : order) {
                    Callable<Window> measure = () -> next.measure(load(load), seconds, othersMax);
                    boolean paused = pause.contains(system) && !next.equals(theirs);
                    Window window = paused ? theirs.pauseDuring(measure) : measure.call();
                    windows.add(window);
                    out.println(window.row());
                }
            }
            // Each goes first in turn, because a window inherits the disk writes and garbage collection of the last.
            Collections.rotate(order, 1);
        }
        // In the order of the first pass.
        List<Medians> medians = Medians.of(windows);
        List<Ratio> ratios = new ArrayList<>();
        for (int first = 0; first < medians.size(); first += order.size()) {
            Medians other = medians.get(first + ours.size());
            medians.subList(first, first + ours.size()).forEach(own -> ratios.add(new Ratio(own, other)));
        }
        out.printf("%nMedians, and the ratio of %s to %s:%n%s%n", OURS, system, Medians.HEAD);
        ratios.forEach(ratio -> out.println(ratio.rows()));
        return new Pair(system, settings, windows, ratios);
    }

    private Load load(String name) {
        Load load = LOADS.get(name);
        if (load == null) {
            throw new ParameterException(
                    spec.commandLine(), "--loads contains " + name + ". Use 1, 64, 256, 1KiB or read.");
        }
        return load;
    }
}
