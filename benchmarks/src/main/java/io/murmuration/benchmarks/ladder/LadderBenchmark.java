package io.murmuration.benchmarks.ladder;

import io.murmuration.benchmarks.ClusterOptions;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures the cost of a command on each rung, alone or against another build or rung. */
@Command(
        name = "run ladder",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures what a command costs three nodes, as a service adds one feature after another.")
final class LadderBenchmark implements Callable<Integer> {
    private static final int NOTE_CHARS = 100;
    private static final long FEED_BYTES = 1 << 30;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "RUNG",
            description = "Each includes those before it. shards+expiry adds a single feature to a rung, and"
                    + " shards:1,64 overrides --open.")
    private List<String> rungs = List.of("plain", "heap", "disk", "key", "shards", "index", "event", "http", "expiry");

    @Option(names = "--open", split = ",", description = "Commands in flight. The values share a rung's cluster.")
    private List<Integer> open = List.of(64);

    @Option(names = "--against", description = "The other side's build: a release, a checkout or a class path.")
    private @Nullable String against;

    @Option(names = "--against-rung", description = "The other side's rung, instead of the same one.")
    private @Nullable String againstRung;

    @Option(names = "--entities", description = "The accounts, among which commands choose uniformly.")
    private int entities = 200_000;

    @Option(names = "--shards", description = "The shards of a sharded rung.")
    private int shards = 16;

    @Option(names = "--retain", description = "Seconds after which keys expire, on a rung with expiry.")
    private int retainSeconds = 20;

    @Option(names = "--warm-up", split = ",", description = "Seconds of load before each rung. The last value repeats.")
    private List<Integer> warmUp = List.of(60, 20);

    @Option(names = "--repeat", description = "Windows of each side, for each rung and value of --open.")
    private int repeat = 15;

    @Option(names = "--window", description = "Milliseconds of each window.")
    private int windowMillis = 1_000;

    @Option(names = "--profile", description = "A directory that gets a JFR recording for each row.")
    private @Nullable Path profile;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private record Step(Rung rung, Rung other, List<Integer> open) {}

    private LadderBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new LadderBenchmark()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        List<Step> steps;
        List<String> builds = new ArrayList<>(List.of(Builds.OWN));
        try {
            steps = rungs.stream().map(this::step).toList();
            if (against != null || againstRung != null) {
                builds.add(against == null ? Builds.OWN : Builds.classPath(against));
            }
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println("Per command, on all three nodes. CPU time includes compaction, and excludes the JIT compiler.");
        out.println(Series.HEAD);
        Ladder.run(options, builds, repeat, windowMillis, ladder -> {
            for (int at = 0; at < steps.size(); at++) {
                measure(ladder, steps.get(at), warmUp.get(Math.min(at, warmUp.size() - 1)), out);
            }
        });
        out.println("All checks of balances and retries passed.");
        return 0;
    }

    private Step step(String argument) {
        String[] parts = argument.split(":", 2);
        if (parts.length > 1 && !parts[1].matches("\\d{1,9}(,\\d{1,9})*")) {
            throw new IllegalArgumentException(argument + " needs numbers after its colon, as in shards:1,64.");
        }
        List<Integer> inFlight = parts.length == 1
                ? open
                : Stream.of(parts[1].split(",", -1)).map(Integer::valueOf).toList();
        if (IntStream.of(Collections.min(inFlight), entities, shards, retainSeconds, repeat, windowMillis)
                .anyMatch(value -> value < 1)) {
            throw new IllegalArgumentException("Every count and duration but --warm-up must be positive.");
        }
        return new Step(Rung.of(parts[0]), Rung.of(againstRung == null ? parts[0] : againstRung), inFlight);
    }

    private void measure(Ladder ladder, Step step, int warmUpSeconds, PrintWriter out) throws Exception {
        // The first recording of a JVM discards compiled code, so it must precede the warm-up.
        record(ladder, step.rung().name() + "-warm-up");
        ladder.start(service(step.rung()), service(step.other()));
        // Backwards, so that the first row inherits the background work of its own load.
        for (int at = step.open().size() - 1; at >= 0; at--) {
            ladder.warmUp(
                    "deposit " + step.open().get(at),
                    warmUpSeconds / step.open().size());
        }
        ladder.awaitExpiry("deposit " + step.open().get(0), retainSeconds);
        for (int inFlight : step.open()) {
            record(ladder, step.rung().name() + "-" + inFlight);
            Series.print(out, step.rung().name() + ", " + inFlight, ladder.measure("deposit " + inFlight));
        }
        ladder.stop();
    }

    private Service service(Rung rung) {
        return new Service(rung, entities, NOTE_CHARS, shards, retainSeconds, FEED_BYTES);
    }

    private void record(Ladder ladder, String name) throws Exception {
        if (profile != null) {
            ladder.record(Files.createDirectories(profile).resolve(name));
        }
    }
}
