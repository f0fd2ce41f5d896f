package io.murmuration.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.compare.Driver.Load;
import io.murmuration.benchmarks.measure.Medians;
import io.murmuration.benchmarks.measure.Quartiles;
import io.murmuration.benchmarks.measure.Window;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Compares Murmuration with one other system at a time. Both keep running and alternate under load, because a machine's
 * speed can change from minute to minute. Idle systems use CPU too, so they are paused.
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
            "1",
            new Load("add", 1, 64),
            "64",
            new Load("add", 64, 64),
            "256",
            new Load("add", 256, 64),
            "1KiB",
            new Load("add", 64, 1024),
            "read",
            new Load("read", 64, 0),
            "hot",
            new Load("hot", 64, 64),
            "slow",
            new Load("slow", 64, 64),
            "transfer",
            new Load("transfer", 64, 64),
            "fee",
            new Load("fee", 64, 64));

    private static final Set<String> TRANSFERS = Set.of("transfer", "fee");

    /** A longer pause could cause an election, in Murmuration after 500 ms. */
    private static final double PAUSE_SECONDS_MAX = 0.3;

    /** Murmuration remembers the shortest round trip for up to 20 s. */
    private static final int RELEARN_SECONDS = 20;

    /** The most warm-up for etcd and PostgreSQL, of which only the client runs on a JVM. */
    private static final int COMPILED_WARM_UP_SECONDS = 25;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--with",
            split = ",",
            description = "The other systems, as the driver names them. A release such as 0.3.0 is one too.")
    private List<String> with = List.of("jgroups", "aeron", "jraft", "ratis", "etcd");

    @Option(
            names = "--variants",
            split = ",",
            description = "Configurations of Murmuration to measure beside its defaults: tls, links, lease or"
                    + " no-metrics.")
    private List<String> variants = List.of();

    @Option(
            names = "--loads",
            split = ",",
            description = "The workloads: 1, 64 or 256 commands in flight, 64 commands of 1KiB, 64 of read, 64"
                    + " commands on one hot key, or 64 with a slow follower (use --seconds 2). With --accounts,"
                    + " also 64 of transfer, or of fee, which are transfers that all credit one fee account.")
    private List<String> loads = List.of("1", "64", "256", "1KiB", "read");

    @Option(
            names = "--rate",
            description = "Instead of --loads, sends this many commands per second on a fixed schedule, with a"
                    + " snapshot about every 2 s (use --seconds 4).")
    private int rate;

    @Option(
            names = "--accounts",
            description = "Instead of counters, debits this many accounts under idempotency keys (use --with"
                    + " postgres --loads 64,hot).")
    private int accounts;

    @Option(
            names = "--pools",
            split = ",",
            description = "Tries these sizes of PostgreSQL's connection pool, and measures each load with its best.")
    private List<Integer> pools = List.of();

    @Option(
            names = "--pause",
            split = ",",
            description = "Systems to pause (SIGSTOP) during the windows of the others, which must be shorter than"
                    + " their timeouts. By default aeron, which polls, and all but ratis in windows of up to 0.3 s.")
    private @Nullable List<String> pause;

    @Option(names = "--rtt", split = ",", description = "Round trips between the nodes, in ms (use --seconds 1).")
    private List<Double> roundTrips = List.of();

    @Option(names = "--fsync", description = "Milliseconds to add to each fsync. Needs a C compiler.")
    private double fsyncMillis;

    @Option(names = "--failovers", description = "How often to kill each system's leader after its windows.")
    private int failovers;

    @Option(names = "--seconds", description = "Window length in seconds.")
    private double seconds = 0.25;

    @Option(names = "--warm-up", description = "Seconds of load for each system before its first window.")
    private int warmUp = 120;

    @Option(names = "--repeat", description = "Windows per workload.")
    private int repeat = 31;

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

    /** The results against one system, at a round trip that is 0 for plain loopback. */
    record Pair(String system, String settings, double rtt, List<Window> windows, List<Ratio> ratios) {}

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
        checkOptions();
        if (driver.isEmpty()) {
            driver = List.of(System.getProperty("benchmarks.driver", "benchmarks/peers/drive"));
            if (!canRunAll()) {
                return CommandLine.ExitCode.USAGE;
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        List<Pair> pairs = new ArrayList<>();
        Map<String, Quartiles> outages = new LinkedHashMap<>();
        List<Driver> ours = new ArrayList<>();
        boolean complete = false;
        try {
            for (String variant :
                    Stream.concat(Stream.of(OURS), variants.stream()).toList()) {
                Driver next = new Driver(driver, variant, port + PORTS_EACH * ours.size(), environment());
                ours.add(next);
                out.println(variant + ": " + next.settings());
                prepare(next);
            }
            for (String system : with) {
                int first = port + PORTS_EACH * (ours.size() + with.indexOf(system));
                try (Driver theirs = new Driver(driver, system, first, environment())) {
                    String settings = theirs.settings();
                    prepare(theirs);
                    for (Load load : pools.isEmpty() ? List.<Load>of() : measured()) {
                        settings += "; " + theirs.choosePool(load, pools, seconds);
                    }

                    for (double roundTrip : roundTrips.isEmpty() ? List.of(0.0) : roundTrips) {
                        pairs.add(compare(ours, theirs, settings, roundTrip, out));
                    }
                    checkBalances(theirs, out);
                    failOver(theirs, outages, out);
                }
            }
            // Last, because a restarted node is cold.
            for (Driver each : ours) {
                checkBalances(each, out);
                failOver(each, outages, out);
            }
            complete = true;
        } catch (IOException failure) {
            spec.commandLine().getErr().println(failure.getMessage());
        } finally {
            ours.forEach(Driver::close);
        }
        out.println(new ObjectMapper()
                .writeValueAsString(Map.of("benchmark", "compare", "pairs", pairs, "outageMillis", outages)));
        boolean failed =
                pairs.stream().flatMap(pair -> pair.windows().stream()).anyMatch(window -> window.failures() > 0);
        return failed || !complete ? 1 : 0;
    }

    private void checkOptions() {
        if (!(seconds > 0) || repeat < 1) {
            throw new ParameterException(spec.commandLine(), "--seconds and --repeat must be positive.");
        }
        if (fsyncMillis < 0 || failovers < 0 || roundTrips.stream().anyMatch(millis -> millis < 0)) {
            throw new ParameterException(spec.commandLine(), "--rtt, --fsync and --failovers must not be negative.");
        }
        if (rate < 0 || accounts < 0) {
            throw new ParameterException(spec.commandLine(), "--rate and --accounts must not be negative.");
        }
        if (!pools.isEmpty() && (Collections.min(pools) < 1 || rate > 0 || !with.equals(List.of("postgres")))) {
            throw new ParameterException(
                    spec.commandLine(), "--pools needs positive sizes, --with postgres and no --rate.");
        }
        if (accounts > 0 && failovers > 0) {
            throw new ParameterException(spec.commandLine(), "Measure --failovers without --accounts.");
        }

        if (failovers > 0 && !roundTrips.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "The relays of --rtt hide that a node is gone. Measure --failovers without.");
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
        loads = loads.stream().distinct().toList();
        loads.forEach(this::load);
        if (transfers() && (accounts < 3 || rate > 0 || !TRANSFERS.containsAll(loads))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "The loads transfer and fee need at least 3 --accounts, no other load and no --rate.");
        }
    }

    private boolean transfers() {
        return !Collections.disjoint(loads, TRANSFERS);
    }

    private void checkBalances(Driver system, PrintWriter out) throws IOException {
        if (transfers()) {
            out.println(system.system() + ": " + system.checkBalances());
        }
    }

    /** Lets the default driver report a missing system now, instead of half an hour into the run. */
    private boolean canRunAll() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(driver);
        command.add("--check");
        command.addAll(variants);
        command.addAll(with);
        ProcessBuilder check = new ProcessBuilder(command).inheritIO();
        check.environment().putAll(environment());
        return check.start().waitFor() == 0;
    }

    private Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>();
        if (!roundTrips.isEmpty()) {
            variables.put("BENCHMARK_RELAYS", "on");
        }
        if (fsyncMillis > 0) {
            variables.put("BENCHMARK_FSYNC_MICROS", String.valueOf(Math.round(fsyncMillis * 1_000)));
        }
        if (rate > 0) {
            variables.put("BENCHMARK_RATE", String.valueOf(rate));
        }
        if (accounts > 0) {
            variables.put("BENCHMARK_ACCOUNTS", transfers() ? "transfers" : "on");
        }

        return variables;
    }

    private void prepare(Driver system) throws IOException {
        if (accounts > 0) {
            system.fill(accounts, 64);
        }
        warmUp(
                system,
                Set.of("etcd", "postgres").contains(system.system())
                        ? Math.min(warmUp, COMPILED_WARM_UP_SECONDS)
                        : warmUp);
    }

    /** A fixed rate alone would leave most code uncompiled. */
    private void warmUp(Driver system, int duration) throws IOException {
        List<Load> mix = rate > 0 ? List.of(load("64"), measured().get(0)) : measured();
        for (int second = 0; second < duration; second++) {
            var _ = system.measure(mix.get(second % mix.size()), 1, othersMax);
        }
    }

    private List<Load> measured() {
        return rate > 0
                ? List.of(new Load("paced", rate, 64))
                : loads.stream().map(this::load).toList();
    }

    private void failOver(Driver system, Map<String, Quartiles> outages, PrintWriter out) throws IOException {
        double[] millis = new double[failovers];
        for (int i = 0; i < failovers; i++) {
            millis[i] = system.failover();
        }
        if (failovers > 0) {
            Quartiles outage = Quartiles.of(DoubleStream.of(millis));
            outages.put(system.system(), outage);
            out.printf(
                    "%nFailover of %s: %s ms, from %s%n", system.system(), outage.format(0), Arrays.toString(millis));
        }
    }

    private boolean pauses(Driver idle) {
        if (pause != null) {
            return pause.contains(idle.system());
        }
        return idle.system().equals("aeron")
                || (seconds <= PAUSE_SECONDS_MAX && !idle.system().equals("ratis"));
    }

    private Pair compare(List<Driver> ours, Driver theirs, String settings, double roundTrip, PrintWriter out)
            throws Exception {
        String name = theirs.system() + (roundTrips.isEmpty() ? "" : " with a round trip of " + roundTrip + " ms");
        out.printf("%n%s: %s%n%s%n", name, settings, Window.HEAD);
        List<Driver> order = new ArrayList<>(ours);
        order.add(theirs);
        if (!roundTrips.isEmpty()) {
            for (Driver each : order) {
                each.roundTrip(roundTrip);
                warmUp(each, Math.min(warmUp, ours.contains(each) ? RELEARN_SECONDS : 1));
            }
        }
        List<Window> windows = new ArrayList<>();
        // A follower has not compiled the code of a leader, and would lead several times slower for many windows.
        Map<Driver, String> leaders = new HashMap<>();
        Map<Window.Work, List<Window>> alike = new LinkedHashMap<>();
        for (int pass = 0; pass < repeat; pass++) {
            for (Load load : measured()) {
                for (Driver next : order) {
                    List<Driver> idle = order.stream()
                            .filter(each -> !each.equals(next) && pauses(each))
                            .toList();
                    Window window = Driver.pauseDuring(idle, () -> next.measure(load, seconds, othersMax));
                    String before = leaders.put(next, window.leader());
                    if (before != null && !before.equals(window.leader())) {
                        out.printf(
                                "The leader of %s changed in the next row. Warming the new one up.%n", next.system());
                        warmUp(next, warmUp / 2);
                        leaders.remove(next);
                    }
                    windows.add(window);
                    alike.computeIfAbsent(window.work(), any -> new ArrayList<>())
                            .add(window);
                    out.println(window.row());
                }
            }
            // Each goes first in turn, because a window inherits the disk writes and garbage collection of the last.
            Collections.rotate(order, 1);
        }
        // In the order of the first pass.
        List<List<Window>> series = List.copyOf(alike.values());
        List<Ratio> ratios = new ArrayList<>();
        for (int first = 0; first < series.size(); first += order.size()) {
            List<Window> other = series.get(first + ours.size());
            series.subList(first, first + ours.size()).forEach(own -> ratios.add(Ratio.of(own, other)));
        }
        out.printf("%nMedians and (quartiles), and the ratio of %s to %s:%n%s%n", OURS, name, Medians.HEAD);
        ratios.forEach(ratio -> out.println(ratio.rows()));
        return new Pair(theirs.system(), settings, roundTrip, windows, ratios);
    }

    private Load load(String name) {
        Load load = LOADS.get(name);
        if (load == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--loads contains " + name + ". Use 1, 64, 256, 1KiB, read, hot or slow. With --accounts,"
                            + " there are also transfer and fee.");
        }
        return load;
    }
}
