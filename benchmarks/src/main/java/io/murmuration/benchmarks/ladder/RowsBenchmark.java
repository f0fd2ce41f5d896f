package io.murmuration.benchmarks.ladder;

import io.murmuration.benchmarks.ClusterOptions;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures the cost of an index, and of ten times the rows. */
@Command(
        name = "run rows",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures rows of about 200 bytes and their index, on disk on three local members.")
final class RowsBenchmark implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--rows", description = "The rows of the smaller tables, which belong to 100 entities.")
    private int rows = 100_000;

    @Option(names = "--warm-up", description = "Seconds of load on each side before it is measured.")
    private int warmUp = 15;

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 9;

    @Option(names = "--window", description = "Milliseconds of each window.")
    private int windowMillis = 3_000;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private RowsBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new RowsBenchmark()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (rows < 1_000 || rows > 100_000_000 || repeat < 1 || windowMillis < 1 || warmUp < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--rows must be from 1000 to 100000000, and times and rounds positive.");
        }

        Service indexed = Service.single("disk+rows+index", rows);
        Service large = Service.single("disk+rows+index", 10 * rows);
        Ladder.run(options, List.of(Builds.OWN, Builds.OWN), repeat, windowMillis, ladder -> {
            ladder.start(indexed, Service.single("disk+rows", rows));
            compare(ladder, "Writes with one index against none", "deposit 256");
            ladder.start(large, indexed);
            compare(ladder, "Pages of " + Deposits.PAGE_ROWS + " with ten times the rows", "page 16");
        });
        return 0;
    }

    private void compare(Ladder ladder, String title, String load) throws Exception {
        ladder.warmUp(load, 2 * warmUp);
        Series.print(spec.commandLine().getOut().printf("%s%n%s%n", title, Series.HEAD), load, ladder.measure(load));
        ladder.stop();
    }
}
