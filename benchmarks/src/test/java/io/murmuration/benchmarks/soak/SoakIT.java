package io.murmuration.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The soak in about two minutes. It measures the machine's capacity, so nothing may run beside it. */
@Tag("slow")
@Tag("alone")
final class SoakIT {
    @Test
    void threeSmallNodesCarryTheLoadThroughAKillARefillAndABackup(@TempDir Path data) throws IOException {
        StringWriter out = new StringWriter();
        Path directory = Path.of("target", "soak");

        // On two cores, the optimizing compilers of four new JVMs would take much of so short a run.
        int code = Soak.run(
                new PrintWriter(out, true),
                "--seconds=60",
                "--timers=10000",
                // Less than the creation of the accounts, so that the refill needs snapshots.
                "-Dmurmuration.tail-bytes-max=16KiB",
                "--out=" + directory,
                "--dir=" + data,
                "-J-XX:TieredStopAtLevel=1");

        System.out.println(out);
        assertThat(code).as(() -> verdictFirst(out.toString())).isZero();
        assertThat(Files.readString(directory.resolve("report.html")))
                .contains("The soak passed", ">kill and refill n", ">backup<", "late against early", "Keyed against")
                .containsPattern("after [1-9][\\d,]* deletions and [1-9][\\d,]* timers")
                .containsPattern("Restart and refill: \\d+ s[^<]*Snapshots installed: [1-9]")
                .doesNotContain("ABOVE the container limit");
        assertThat(data).isEmptyDirectory();
    }

    /** CI shows only the first lines of a failure. */
    private static String verdictFirst(String output) {
        Stream<String> verdict = output.lines()
                .dropWhile(line -> !line.startsWith("The soak "))
                .takeWhile(line -> !line.startsWith("Report: "));
        // The count is followed by its causes, and then by the later steps or the figures.
        Stream<String> failures = output.lines()
                .dropWhile(line -> !line.contains(" commands failed "))
                .takeWhile(line -> line.startsWith("[") && !line.contains("] Repeated "));
        Stream<String> times = output.lines()
                .filter(Pattern.compile("The capacity is|The load has ended|^Restart and refill")
                        .asPredicate());
        return Stream.of(verdict, failures, times, output.lines())
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }
}
