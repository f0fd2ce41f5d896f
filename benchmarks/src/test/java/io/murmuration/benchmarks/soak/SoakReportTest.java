package io.murmuration.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.soak.SoakMonitor.Sample;
import io.murmuration.benchmarks.soak.SoakMonitor.Usage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SoakReportTest {
    private final StringWriter out = new StringWriter();
    private final SoakReport report = new SoakReport(new PrintWriter(out, true));
    private final SoakVerdict verdict = new SoakVerdict();

    @Test
    void missedGoalsAreReportedButDoNotFailTheRun(@TempDir Path directory) throws IOException {
        // A command of minute m costs 2m + 1 microseconds. In minute 30, nothing is known of the node.
        List<Sample> hour = LongStream.rangeClosed(0, 60)
                .mapToObj(m -> new Sample(
                        60.0 * m,
                        1_000 * m,
                        0,
                        m * m * 1_000_000,
                        5_000,
                        List.of(m == 30 ? new Usage(0, 0, 0) : new Usage(1 << 27, 1 << 29, m << 20))))
                .toList();
        verdict.offered();
        report.fault(new SoakChart.Span("refill n1", 1_500, 1_900));
        report.plot(hour, 17);
        report.cpu(hour, 3_600);
        report.keyed(500, 1_000);
        report.memory(900_000_000, 800_000_000);

        String html = finish(directory);

        assertThat(List.of(html, out.toString()))
                .allSatisfy(text -> assertThat(text)
                        .contains(
                                "The soak passed",
                                "early: 3.67",
                                "110 us",
                                "30 us",
                                "throughput: 0.50",
                                "900 MB",
                                "ABOVE"));
        assertThat(html.split(">refill n1<", -1)).hasSize(6);
        assertThat(html).contains(">60 min<").doesNotContain("NaN", "{{", "overlaps", "src=", "href=");
    }

    @Test
    void aRunThatEndsBeforeItsLoadReportsTheCause(@TempDir Path directory) throws IOException {
        verdict.violated("The run ended early", "<init> threw.");

        assertThat(finish(directory)).contains("The soak failed", "&lt;init> threw.");
    }

    private String finish(Path directory) throws IOException {
        Path file = directory.resolve("report.html");
        report.finish(verdict, file);
        return Files.readString(file);
    }
}
