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

/** Measures what an event costs its command, and how fast consumers get it. */
@Command(
        name = "run feed",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures the feed of entities of about 200 bytes, on disk on three local members.")
final class FeedBenchmark implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--entities", description = "The entities, among which commands choose uniformly.")
    private int entities = 100_000;

    @Option(names = "--warm-up", description = "Seconds of load on each side before it is measured.")
    private int warmUp = 35;

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 9;

    @Option(names = "--window", description = "Milliseconds of each window.")
    private int windowMillis = 3_000;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private FeedBenchmark() {}

    public static void main(String[] words) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), words));
    }

    static int run(PrintWriter out, String... words) {
        return new CommandLine(new FeedBenchmark()).setOut(out).execute(words);
    }

    @Override
    public Integer call() throws Exception {
        if (entities < 1 || repeat < 1 || windowMillis < 1 || warmUp < 0) {
            throw new ParameterException(spec.commandLine(), "Entities, times and rounds must be positive.");
        }
        PrintWriter out = spec.commandLine().getOut();
        Ladder.run(options, List.of(Builds.OWN, Builds.OWN), repeat, windowMillis, ladder -> {
            ladder.start(Service.single("disk+event", entities), Service.single("disk", entities));
            ladder.warmUp("deposit 256", 2 * warmUp);
            List<Series> writes = ladder.measure("deposit 256");
            out.printf("Writes with one event against none%n%s%n", Series.HEAD);
            Series.print(out, "disk+event, 256", writes);
            out.println("Events that a follower reads against events written");
            Series.print(
                    out, "backlog", List.of(ladder.first().measure("backlog 1").get(0), writes.get(0)));
            out.println("A lone command on the leader: " + ladder.eventLatencies(0));
            out.println("A lone command on a follower: " + ladder.eventLatencies(1));
            ladder.stop();
        });
        return 0;
    }
}
