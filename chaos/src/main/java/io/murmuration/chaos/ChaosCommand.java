package io.murmuration.chaos;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command line, which runs the built-in workload. */
@Command(
        name = "chaos",
        sortOptions = false,
        description = "Runs real nodes under faults, checks that the history is linearizable, and writes a report.",
        exitCodeOnExecutionException = 2,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:passed", "1:violation", "2:invalid options, or setup failed", "3:inconclusive"})
final class ChaosCommand implements Callable<Integer> {
    enum Switch {
        ON,
        OFF
    }

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli before call()
    private CommandSpec spec;

    @Option(names = "--minutes", paramLabel = "M", description = "Time with faults; may be fractional (default: 2).")
    private double minutes = 2;

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes, 3 to 9 (default: 3, or 4 if sharded).")
    private @Nullable Integer nodes;

    @Option(names = "--sharded", description = "Run a bank of six shards, with transfers between them.")
    private boolean sharded;

    @Option(names = "--seed", paramLabel = "S", description = "Fixes the sequence of faults (default: random).")
    private @Nullable Long seed;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            description = "Faults to inject (default: all): kill, pause, partition, one-way, delay, depose, lost-reply,"
                    + " restart, membership, wipe, snapshot, and the lasting cut-link, one-way-link, slow-link,"
                    + " slow-disk, dead-node, starve.")
    private @Nullable List<ChaosFault> faults;

    @Option(names = "--rate", paramLabel = "N", description = "Operations per second over all nodes (default: 100).")
    private int rate = 100;

    @Option(
            names = "--tls",
            arity = "0..1",
            fallbackValue = "on",
            paramLabel = "on|off",
            description = "Mutual TLS between the nodes (default: off).")
    private Switch tls = Switch.OFF;

    @Option(
            names = "--links",
            arity = "0..1",
            fallbackValue = "on",
            paramLabel = "on|off",
            description = "Links beside Artery; not with TLS (default: off).")
    private Switch links = Switch.OFF;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Where the run creates the directory of its report and logs (default: target/chaos).")
    private Path directory = Path.of("target", "chaos");

    @Option(
            names = "--plant",
            paramLabel = "BUG",
            description = "Run the nodes with a bug: stale-reads, forgotten-sessions or forgotten-replies.")
    private @Nullable PlantedBug bug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;

    /**
     * Runs the command line and exits the process.
     *
     * @param args see {@code --help}
     */
    public static void main(String[] args) {
        // Otherwise Pekko's threads race to initialize SLF4J, which then prints a warning.
        LoggerFactory.getILoggerFactory();
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new ChaosCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(ChaosFault.class, labelled(ChaosFault.values(), ChaosFault::label))
                .registerConverter(PlantedBug.class, labelled(PlantedBug.values(), PlantedBug::label));
    }

    private static <T> ITypeConverter<T> labelled(T[] values, Function<T, String> label) {
        return text -> Arrays.stream(values)
                .filter(value -> label.apply(value).equalsIgnoreCase(text.replace('_', '-')))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException(
                        "expected one of " + Arrays.stream(values).map(label).toList() + " but was '" + text + "'"));
    }

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Run run;
        try {
            run = new Run(settings(), bug, out::println);
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
        ChaosResult result = run.perform(Integer.MAX_VALUE);
        out.println(result);
        return switch (result.outcome()) {
            case PASSED -> 0;
            case VIOLATED -> 1;
            case SETUP_FAILED -> 2;
            case INCONCLUSIVE -> 3;
        };
    }

    private Settings settings() {
        Chaos chaos = Chaos.of(sharded ? Transfers.class : Counters.class)
                .lasting(Duration.ofMillis(Math.round(minutes * 60_000)))
                .nodes(nodes != null ? nodes : sharded ? 4 : 3)
                .rate(rate)
                .tls(tls == Switch.ON)
                .links(links == Switch.ON)
                .reportingIn(directory);
        if (seed != null) {
            chaos.seed(seed);
        }
        if (faults != null) {
            chaos.faults(faults.toArray(ChaosFault[]::new));
        }
        return chaos.settings();
    }
}
