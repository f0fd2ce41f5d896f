package io.murmuration.benchmarks.ladder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.entities.EntityNode;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.Quartiles;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares an import with sending the same entities as commands, and with an import of a tenth of them. */
@Command(
        name = "run import",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Imports entities of about 200 bytes from CSV in a 256 MB heap, and sends them to three local members.")
final class ImportBenchmark implements Callable<Integer> {
    private static final int WINDOW_MILLIS = 3_000;

    @Option(names = "--rows", description = "Rows of the larger file.")
    private int rows = 2_000_000;

    @Option(names = "--warm-up", description = "Seconds of commands before they are measured.")
    private int warmUp = 35;

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 3;

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    private ImportBenchmark() {}

    public static void main(String[] words) {
        System.exit(new CommandLine(new ImportBenchmark()).execute(words));
    }

    @Override
    public Integer call() throws Exception {
        if (rows < 10 || repeat < 1 || warmUp < 0) {
            throw new CommandLine.ParameterException(new CommandLine(this), "It needs at least 10 rows and one round.");
        }
        double large = importSeconds(rows);
        double small = importSeconds(rows / 10);
        Ladder.run(options, List.of(Builds.OWN), repeat, WINDOW_MILLIS, ladder -> {
            ladder.start(Service.single("disk", Math.min(rows, 100_000)));
            ladder.warmUp("deposit 256", warmUp);
            print(large, small, ladder.measure("deposit 256").get(0).total().perSecond());
            ladder.stop();
        });
        return 0;
    }

    private void print(double large, double small, double commandsPerSecond) {
        System.out.printf(
                Locale.ROOT,
                "Import: %,.0f rows/s, commands: %,.0f/s, ratio %.1f%n%,d rows: %.1f s, a tenth: %.1f s, ratio %.1f%n",
                rows / large,
                commandsPerSecond,
                rows / large / commandsPerSecond,
                rows,
                large,
                small,
                large / small);
    }

    static void writeRows(Path csv, int count) throws IOException {
        try (Writer out = Files.newBufferedWriter(csv)) {
            out.write("key,balance,note\n");
            for (int row = 0; row < count; row++) {
                out.write("k" + Integer.toHexString(row * 0x9E3779B1) + ",1,\""
                        + EntityNode.randomText(EntityNode.VALUE_BYTES).replace("\"", "\"\"") + "\"\n");
            }
        }
    }

    /** Includes the start of the JVM. */
    private double importSeconds(int count) throws IOException, InterruptedException {
        Path csv = Files.createTempFile("import", ".csv");
        Path backup = Path.of(csv + ".backup");
        double[] seconds = new double[repeat];
        try {
            writeRows(csv, count);
            for (int round = 0; round < repeat; round++) {
                long start = System.nanoTime();
                Process process = new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-Xmx256m",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                MurmurationCommand.class.getName(),
                                "import",
                                csv.toString(),
                                "--out=" + backup,
                                "--definition=" + Service.class.getName() + ".imported")
                        .redirectErrorStream(true)
                        .start();
                String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
                Checks.check(process.waitFor() == 0, printed);
                seconds[round] = (System.nanoTime() - start) / 1e9;
                Files.delete(backup);
            }
        } finally {
            Files.delete(csv);
        }
        return Quartiles.of(Arrays.stream(seconds)).median();
    }
}
