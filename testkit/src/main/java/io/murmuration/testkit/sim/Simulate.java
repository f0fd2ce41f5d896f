package io.murmuration.testkit.sim;

import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.flow.FlowCheck;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.scenario.Registers;
import io.murmuration.testkit.sim.shards.Accounts;
import io.murmuration.testkit.sim.shards.ArchiveCounts;
import io.murmuration.testkit.sim.tenancy.QuietTenantRun;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The simulator's command line. Runs one seed, optionally with its trace, or a range of seeds, on a built-in state
 * machine.
 */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Runs a simulated group through faults chosen by a seed, and checks its invariants after every"
                + " step.")
final class Simulate implements Callable<Integer> {
    private static final String RANGE = "\\d{1,18}\\.\\.\\d{1,18}";

    /** The options that do not affect what a seed does. */
    private static final Set<String> RANGE_OPTIONS = Set.of("--seeds", "--threads");

    /** The options that leave the faults, the load and the cluster to the seed, as a {@link FlowCheck} needs. */
    private static final Set<String> SEED_OPTIONS = Set.of("--seed", "--seeds", "--threads", "--trace", "--machine");

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli before call()
    private CommandSpec spec;

    @Option(names = "--seed", paramLabel = "N", description = "Run only this seed.")
    private @Nullable Long seed;

    @Option(names = "--seeds", paramLabel = "FROM..TO", description = "Run these seeds (default: ${DEFAULT-VALUE}).")
    private String seeds = "1..2000";

    @Option(names = "--trace", description = "Print each event of --seed.")
    private boolean trace;

    @Option(
            names = "--machine",
            paramLabel = "NAME",
            description = "REGISTERS, JOBS with timers, effects and keys, SHARDS, a whole sharded service, ENTITIES"
                    + " in the heap and on disk, SHARDED_ENTITIES, TABLES with rows, indices and requests,"
                    + " SHARDED_TABLES, FEED with projections, SHARDED_FEED, DICE with random folds, SHARDED_DICE,"
                    + " LEDGER with atomic commands and partitions, SHARDED_LEDGER,"
                    + " ARCHIVE with a continuous backup and restores to random times,"
                    + " SICK_MEMBER and PASSING_PEAK, which check flow control and choose their own settings,"
                    + " QUIET_TENANT, which does so too, and compares a tenant's outcomes with and without noisy ones,"
                    + " or ALL, of which every third seed is sharded"
                    + " (default: MIXED, one of the first two or DICE for each seed).")
    private BuiltInMachine machine = BuiltInMachine.MIXED;

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes (default: 5, or 4 with an archive).")
    private @Nullable Integer nodes;

    @Option(
            names = "--callers",
            paramLabel = "N",
            description = "Number of concurrent callers (default:" + " ${DEFAULT-VALUE}).")
    private int callers = 4;

    @Option(
            names = "--waiters",
            paramLabel = "N",
            description = "Callers that wait for changes, in a sharded service (default: 0).")
    private int waiters;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Number of groups on the same nodes (default: 1, or 2 to 4 in a quarter of the runs).")
    private @Nullable Integer groups;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description =
                    "Simulated seconds with faults (default: 10, 30 in a sharded service, or 15 with an archive).")
    private @Nullable Integer seconds;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            description = "Faults to allow (default: all): ${COMPLETION-CANDIDATES}.")
    private Set<Fault> faults = EnumSet.complementOf(EnumSet.of(Fault.PURGE));

    @Option(names = "--sync-delay", paramLabel = "MS", description = "Milliseconds added to every fsync (default: 0).")
    private int syncDelayMillis;

    @Option(names = "--without-faults", description = "Inject no faults.")
    private boolean quiet;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Seeds to run in parallel (default: one per processor).")
    private int threads = Runtime.getRuntime().availableProcessors();

    /** What the seeds of {@code ARCHIVE} have exercised so far. */
    final ArchiveCounts archive = new ArchiveCounts();

    /** What the checks of flow control have exercised so far. */
    final RunCounts flow = new RunCounts("Flow control");

    /** The same for the comparisons of tenants. */
    final RunCounts tenancy = new RunCounts("Tenants");

    /**
     * Runs the command line and exits the process.
     *
     * @param args see {@code --help}
     */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Simulate()).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Override
    public Integer call() throws InterruptedException {
        // Refuses invalid options before any thread starts.
        var _ = configured(
                machine.isSharded()
                        ? SimulatedCluster.of(new Accounts(1).service())
                        : SimulatedCluster.of(Registers.machine()),
                machine);
        if (machine == BuiltInMachine.ALL && groups != null) {
            throw new ParameterException(spec.commandLine(), "--groups does not apply to the sharded seeds of ALL.");
        }
        if (machine != BuiltInMachine.ALL
                && (machine.flowCheck(0) != null || machine.comparesTenants(0))
                && !seedChoosesAll()) {
            throw new ParameterException(
                    spec.commandLine(),
                    machine + " chooses its own settings. Use only --seed, --seeds, --threads and --trace.");
        }
        if (threads < 1) {
            throw new ParameterException(spec.commandLine(), "--threads takes at least 1, not " + threads + ".");
        }
        if (seed != null) {
            return one(seed);
        }
        if (trace) {
            throw new ParameterException(spec.commandLine(), "--trace shows one seed; name it with --seed N.");
        }
        if (!seeds.matches(RANGE)) {
            throw new ParameterException(
                    spec.commandLine(), "--seeds takes two numbers as in 1..2000, not " + seeds + ".");
        }
        String[] ends = seeds.split("\\.\\.", 2);
        if (Long.parseLong(ends[0]) > Long.parseLong(ends[1])) {
            throw new ParameterException(
                    spec.commandLine(), "--seeds takes the lower number first, not " + seeds + ".");
        }
        return many(Long.parseLong(ends[0]), Long.parseLong(ends[1]));
    }

    private SimulatedCluster<?> configured(SimulatedCluster<?> plain, BuiltInMachine running) {
        try {
            SimulatedCluster<?> cluster = (seconds == null ? plain : plain.lasting(Duration.ofSeconds(seconds)))
                    .callers(callers)
                    .waiters(waiters)
                    .syncDelay(Duration.ofMillis(syncDelayMillis))
                    .faults((quiet ? List.<Fault>of() : List.copyOf(faults)).toArray(Fault[]::new));
            cluster = nodes == null ? cluster : cluster.nodes(nodes);
            cluster = running == BuiltInMachine.ARCHIVE ? cluster.archiving(archive) : cluster;
            return groups == null ? cluster : cluster.groups(groups);
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
    }

    private int one(long chosen) {
        Consumer<String> listener = trace ? spec.commandLine().getOut()::println : null;
        if (trace) {
            print(Trace.heading());
        }
        try {
            print(run(chosen, listener, UnaryOperator.identity()) + countLines());
            return 0;
        } catch (Violation violation) {
            print(String.valueOf(violation.getMessage()));
            return 1;
        } finally {
            spec.commandLine().getOut().flush();
        }
    }

    private int many(long from, long to) throws InterruptedException {
        SeedRunner run = new SeedRunner(this::run, threads);
        SeedRunner.Sum sum = run.run(from, to);
        for (Violation violation : run.violations()) {
            print(String.valueOf(violation.getMessage()));
        }
        print(sum + countLines());
        if (run.violations().isEmpty() && !sum.total().unevaluatedChecks().isEmpty()) {
            print(String.valueOf(
                    UnevaluatedChecks.violation(from, to, sum.total()).getMessage()));
            return 1;
        }
        return run.violations().isEmpty() ? 0 : 1;
    }

    /** Runs one seed of a range. A failure names the command that runs this seed alone. */
    Report run(long chosen) {
        return run(chosen, UnaryOperator.identity());
    }

    /** The same, with listeners that {@code observed} adds. */
    Report run(long chosen, UnaryOperator<SimulatedCluster<?>> observed) {
        try {
            return run(chosen, null, observed);
        } catch (Violation violation) {
            throw new Violation(violation.invariant(), violation.getMessage() + reproduction(chosen), violation);
        } catch (RuntimeException broken) {
            throw new IllegalStateException(reproduction(chosen), broken);
        }
    }

    private Report run(long chosen, @Nullable Consumer<String> listener, UnaryOperator<SimulatedCluster<?>> observed) {
        FlowCheck check = seedChoosesAll() ? machine.flowCheck(chosen) : null;
        if (check != null) {
            return Report.of(chosen, check.run(chosen, listener, flow));
        }
        if (seedChoosesAll() && machine.comparesTenants(chosen)) {
            return Report.of(chosen, new QuietTenantRun(chosen).run(listener, tenancy));
        }
        BuiltInMachine running = seedChoosesAll() && machine.drawsArchive(chosen) ? BuiltInMachine.ARCHIVE : machine;
        return running.run(
                chosen,
                cluster -> observed.apply(configured(listener == null ? cluster : cluster.trace(listener), running)));
    }

    private boolean seedChoosesAll() {
        return spec.commandLine().getParseResult().matchedOptionsSet().stream()
                .allMatch(option -> SEED_OPTIONS.contains(option.longestName()));
    }

    private String countLines() {
        return (archive.isEmpty() ? "" : System.lineSeparator() + archive)
                + (flow.all().isEmpty() ? "" : System.lineSeparator() + flow)
                + (tenancy.all().isEmpty() ? "" : System.lineSeparator() + tenancy);
    }

    private String reproduction(long chosen) {
        StringBuilder command = new StringBuilder("To reproduce: testkit/simulate --seed " + chosen);
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
            if (!RANGE_OPTIONS.contains(option.longestName())) {
                command.append(' ').append(option.longestName());
                if (option.arity().max() > 0) {
                    command.append(' ').append(String.join(",", option.originalStringValues()));
                }
            }
        }
        return command.toString();
    }

    private void print(String line) {
        spec.commandLine().getOut().printf(Locale.ROOT, "%s%n", line);
    }
}
