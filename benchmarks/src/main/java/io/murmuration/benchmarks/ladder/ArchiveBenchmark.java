package io.murmuration.benchmarks.ladder;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.ladder.ArchiveTool.Restore;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what a continuous backup costs a service, and how fast a restore applies its log. */
@Command(
        name = "run archive",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures the ladder's rung \"shards\" with and without backup --follow, and then restores it.")
final class ArchiveBenchmark implements Callable<Integer> {
    private static final String LOAD = "deposit 256";
    private static final int NOTE_CHARS = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--entities", description = "The entities, among which commands choose uniformly.")
    private int entities = 100_000;

    @Option(names = "--shards", description = "The shards.")
    private int shards = 16;

    @Option(names = "--interval", description = "Seconds between the archiver's checkpoints.")
    private int interval = 10;

    @Option(names = "--warm-up", description = "Seconds of load on each side before it is measured.")
    private int warmUp = 35;

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 21;

    @Option(names = "--window", description = "Milliseconds of each window, up to 5000.")
    private int windowMillis = 2_000;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private ArchiveBenchmark() {}

    public static void main(String[] words) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), words));
    }

    static int run(PrintWriter out, String... words) {
        return new CommandLine(new ArchiveBenchmark()).setOut(out).execute(words);
    }

    @Override
    public Integer call() throws Exception {
        // During a longer pause, the archiver's requests could time out.
        if (entities < 1
                || shards < 1
                || interval < 1
                || repeat < 1
                || warmUp < 0
                || windowMillis < 1
                || windowMillis > 5_000) {
            throw new ParameterException(
                    spec.commandLine(), "Counts, times and rounds must be positive, and --window at most 5000.");
        }
        Service service = new Service(Rung.of("shards"), entities, NOTE_CHARS, shards, 1, 0);
        try (ArchiveTool tool =
                new ArchiveTool(options.setup(List.of(), Map.of()).folder())) {
            Ladder.run(options, tool.admit(), List.of(Builds.OWN, Builds.OWN), repeat, windowMillis, ladder -> {
                ladder.start(service, service);
                Series archived = measureWrites(ladder, tool.follow(ladder.adminUrls(), interval));
                ladder.stop();
                measureRestore(tool, archived);
            });
        }
        return 0;
    }

    /** The archiver is paused together with its service, so no backlog grows during the other side's windows. */
    private Series measureWrites(Ladder ladder, JvmNode archiver) throws Exception {
        ArchiveTool.awaitPresent(archiver, ladder.adminUrls().get(0));
        ladder.warmUp(LOAD, 2 * warmUp);
        Duration warm = cpuOf(archiver);
        List<Series> sides = ladder.measure(LOAD, List.of(archiver.handle()));
        Duration measured = cpuOf(archiver);
        ArchiveTool.awaitPresent(archiver, ladder.adminUrls().get(0));
        Duration catchUp = cpuOf(archiver).minus(measured);
        archiver.kill();

        print("Writes with the archiver against none%n%s", Series.HEAD);
        Series.print(spec.commandLine().getOut(), "shards, 256", sides);
        Costs with = sides.get(0).total();
        double perSecond = with.commands() * 1e9 / (with.nanos() + catchUp.toNanos());
        print(
                "The archiver used %.1f s of CPU in the windows, and %.2f s to catch up after them.",
                measured.minus(warm).toNanos() / 1e9, catchUp.toNanos() / 1e9);
        print(
                "Throughput with that catch-up added: ratio %.3f",
                perSecond / sides.get(1).total().perSecond());
        return sides.get(0);
    }

    private void measureRestore(ArchiveTool tool, Series archived) throws IOException {
        Costs log = archived.readings().get(archived.readings().size() - 1);
        tool.requireNoGap();
        Restore all = tool.restore("latest");
        Checks.check(all.entries() >= log.commands(), all + " lacks some of the " + log.commands() + " commands.");
        // The warm-up was slower, and would flatter the restore.
        double written = log.commands() / archived.total().perSecond();
        print(
                "The log has %,d commands. They took %.1f s, or %.1f s at the rate of the windows.",
                log.commands(), log.nanos() / 1e9, written);
        print("Restore: %.1f s, ratio %.1f to that rate.", all.seconds(), written / all.seconds());
    }

    private static Duration cpuOf(JvmNode process) {
        return process.handle().info().totalCpuDuration().orElseThrow();
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private void print(String format, Object... values) {
        spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
    }
}
