package io.murmuration.benchmarks.ladder;

import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.Quartiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares a query of {@code murmuration sql} with an export of the same backup. */
@Command(
        name = "run sql",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Queries and exports backups of entities of about 200 bytes, in a 256 MB heap.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class SqlBenchmark implements Callable<Integer> {

    private static final Pattern PEAK = Pattern.compile("VmHWM:\\s*(\\d+)");

    @Option(names = "--rows", split = ",", description = "The numbers of entities.")
    private List<Integer> sizes = List.of(1_000_000, 10_000_000);

    @Option(names = "--repeat", description = "Rounds.")
    private int repeat = 3;

    @Option(names = "--tool", hidden = true, required = true)
    private String tool;

    private record Run(double seconds, long residentKib) {}

    private SqlBenchmark() {}

    public static void main(String[] words) {
        System.exit(new CommandLine(new SqlBenchmark()).execute(words));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (repeat < 1 || sizes.stream().anyMatch(rows -> rows < 1)) {
            throw new CommandLine.ParameterException(new CommandLine(this), "It needs at least one row and one round.");
        }
        Path directory = Files.createTempDirectory("sql");
        try {
            for (int rows : sizes) {
                measure(rows, directory);
            }
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
        return 0;
    }

    private void measure(int rows, Path directory) throws IOException, InterruptedException {
        Path csv = directory.resolve("rows.csv");
        String backup = directory.resolve(rows + ".backup").toString();
        String copy = directory.resolve("copy.duckdb").toString();
        Path export = directory.resolve("export.jsonl");
        String classes = "--class-path=" + System.getProperty("java.class.path");
        String definition = "--definition=" + Service.class.getName() + ".imported";
        String query =
                "select count(*) = sum(balance) and count(distinct _key) = %d as correct from entities".formatted(rows);
        ImportBenchmark.writeRows(csv, rows);
        run(directory, "import", csv.toString(), "--out=" + backup, classes, definition);
        Files.delete(csv);
        run(directory, "sql", backup, "--save=" + copy, query);
        Map<String, List<Run>> runs = new LinkedHashMap<>();
        Stream.of("export", "first query", "saved copy").forEach(name -> runs.put(name, new ArrayList<>()));
        for (int round = 0; round < repeat; round++) {
            Iterator<List<Run>> each = runs.values().iterator();
            each.next().add(run(directory, "export", backup, "--out=" + export, classes, definition));
            Files.delete(export);
            each.next().add(run(directory, "sql", backup, query));
            each.next().add(run(directory, "sql", copy, query));
        }
        double exported = median(runs.values().iterator().next());
        runs.forEach((name, all) -> System.out.printf(
                Locale.ROOT,
                "%,d entities, %s: %.1f s, %.2f of the export, at most %,d MB resident%n",
                rows,
                name,
                median(all),
                median(all) / exported,
                all.stream().mapToLong(Run::residentKib).max().orElse(0) / 1024));
    }

    private static double median(List<Run> runs) {
        return Quartiles.of(runs.stream().mapToDouble(Run::seconds)).median();
    }

    /** Includes the launcher and the start of the JVM. */
    private Run run(Path directory, String... words) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(Stream.of(tool), Stream.of(words)).toList())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JAVA_OPTS", "-Xmx256m");
        long start = System.nanoTime();
        Process process = builder.start();
        long peak = 0;
        while (!process.waitFor(50, TimeUnit.MILLISECONDS)) {
            peak = Math.max(peak, peakKibOf(process));
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        String printed = Files.readString(output);
        Checks.check(
                process.exitValue() == 0 && (!words[0].equals("sql") || printed.contains("correct\ntrue")), printed);
        return new Run(seconds, peak);
    }

    private static long peakKibOf(Process process) {
        try {
            Matcher peak = PEAK.matcher(Files.readString(Path.of("/proc", Long.toString(process.pid()), "status")));
            return peak.find() ? Long.parseLong(peak.group(1)) : 0;
        } catch (IOException ended) {
            return 0;
        }
    }
}
