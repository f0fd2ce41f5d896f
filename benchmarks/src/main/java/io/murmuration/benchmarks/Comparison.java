package io.murmuration.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.Driver.Load;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Compares Murmuration with one other system at a time. Both keep running and alternate under load, because a machine's
 * speed can change from minute to minute. With more than two, the idle ones would use too much CPU.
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
    private static final List<Load> LOADS = List.of(
            new Load("add", 1, 64),
            new Load("add", 64, 64),
            new Load("add", 256, 64),
            new Load("add", 64, 1024),
            new Load("read", 64, 0));

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--with", split = ",", description = "The other systems, as the driver names them.")
    private List<String> with = List.of("jgroups", "aeron", "jraft", "ratis", "etcd");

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
        if (driver.isEmpty()) {
            driver = List.of(System.getProperty("benchmarks.driver", "benchmarks/peers/drive"));
            if (!canRunAll()) {
                return CommandLine.ExitCode.USAGE;
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        List<Pair> pairs = new ArrayList<>();
        try (Driver ours = new Driver(driver, OURS, port)) {
            out.println(OURS + ": " + ours.settings());
            warmUp(ours);
            for (String system : with) {
                try (Driver theirs = new Driver(driver, system, port + PORTS_EACH * (pairs.size() + 1))) {
                    pairs.add(compare(ours, theirs, system, out));
                }
            }
        } catch (IOException failure) {
            spec.commandLine().getErr().println(failure.getMessage());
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
        command.addAll(with);
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }

    private void warmUp(Driver system) throws IOException {
        for (int i = 0; i * seconds < warmUp; i++) {
            Window unused = system.measure(LOADS.get(i % LOADS.size()), seconds, othersMax);
        }
    }

    private Pair compare(Driver ours, Driver theirs, String system, PrintWriter out) throws Exception {
        String settings = theirs.settings();
        out.printf("%n%s: %s%n%s%n", system, settings, Window.HEAD);
        warmUp(theirs);
        boolean polls = pause.contains(system);
        List<Window> windows = new ArrayList<>();
        for (int pass = 0; pass < repeat; pass++) {
            for (Load load : LOADS) {
                Callable<Window> plain = () -> ours.measure(load, seconds, othersMax);
                Callable<Window> own = polls ? () -> theirs.pauseDuring(plain) : plain;
                Callable<Window> other = () -> theirs.measure(load, seconds, othersMax);
                // Alternate the order: the second system inherits the first one's disk writes and garbage collection.
                for (Callable<Window> next : pass % 2 == 0 ? List.of(own, other) : List.of(other, own)) {
                    Window window = next.call();
                    windows.add(window);
                    out.println(window.row());
                }
            }
        }
        // In the order of the first pass.
        List<Medians> medians = Medians.of(windows);
        List<Ratio> ratios = new ArrayList<>();
        for (int i = 0; i < medians.size(); i += 2) {
            ratios.add(new Ratio(medians.get(i), medians.get(i + 1)));
        }
        out.printf("%nMedians, and the ratio of %s to %s:%n%s%n", OURS, system, Medians.HEAD);
        ratios.forEach(ratio -> out.println(ratio.rows()));
        return new Pair(system, settings, windows, ratios);
    }
}
