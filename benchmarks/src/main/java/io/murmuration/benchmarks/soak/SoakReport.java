package io.murmuration.benchmarks.soak;

import io.murmuration.benchmarks.soak.SoakChart.Line;
import io.murmuration.benchmarks.soak.SoakChart.Span;
import io.murmuration.benchmarks.soak.SoakMonitor.Sample;
import io.murmuration.benchmarks.soak.SoakMonitor.Usage;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Prints the steps and figures of the {@link Soak}, and renders them as one HTML file. Not thread-safe. */
final class SoakReport {
    private static final double MB = 1e6;

    private final PrintWriter out;
    private final long start = System.nanoTime();
    private final List<String> steps = new ArrayList<>();
    private final List<String> figures = new ArrayList<>();
    private final List<Span> faults = new ArrayList<>();
    private List<Sample> samples = List.of();
    private long rate;
    private long limit;

    SoakReport(PrintWriter out) {
        this.out = out;
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency.
    void step(String format, Object... values) {
        String line = stamped(String.format(Locale.ROOT, format, values));
        steps.add(line);
        out.println(line);
    }

    void progress(int minute, List<Sample> soFar) {
        Sample last = soFar.get(soFar.size() - 1);
        out.println(stamped(String.format(
                Locale.ROOT,
                "Minute %d: %,d succeeded, %,d failed, p99 %,d ms, resident MB %s.",
                minute,
                last.succeeded(),
                last.failed(),
                last.p99Micros() / 1_000,
                last.nodes().stream()
                        .map(node -> Math.round(node.resident() / MB))
                        .toList())));
    }

    private String stamped(String text) {
        Duration time = Duration.ofNanos(System.nanoTime() - start);
        return String.format(Locale.ROOT, "[%02d:%02d] %s", time.toMinutes(), time.toSecondsPart(), text);
    }

    void figure(String text) {
        figures.add(text);
    }

    void fault(Span fault) {
        faults.add(fault);
    }

    void plot(List<Sample> all, long offeredPerSecond) {
        samples = all;
        rate = offeredPerSecond;
    }

    /** Compares the last sixth of the load with the second, which in an hour are minutes 50 to 60 and 10 to 20. */
    void cpu(List<Sample> all, double seconds) {
        double sixth = seconds / 6;
        double early = SoakMonitor.cpuMicrosEach(all, sixth, 2 * sixth);
        double late = SoakMonitor.cpuMicrosEach(all, 5 * sixth, seconds);
        boolean disturbed = faults.stream()
                .anyMatch(fault -> fault.to() > 5 * sixth || (fault.to() > sixth && fault.from() < 2 * sixth));
        figures.add(String.format(
                Locale.ROOT,
                "CPU time per command, late against early: %.2f (goal: at most 1.25). The nodes took %,.0f us in the"
                        + " last sixth of the load, and %,.0f us in the second.%s",
                late / early,
                late,
                early,
                disturbed ? " A fault overlaps these periods." : ""));
    }

    void keyed(double keyedPerSecond, double unkeyedPerSecond) {
        figures.add(String.format(
                Locale.ROOT,
                "Keyed against unkeyed throughput: %.2f (goal: at least 0.7), at %,.0f and %,.0f per second.",
                keyedPerSecond / unkeyedPerSecond,
                keyedPerSecond,
                unkeyedPerSecond));
    }

    void memory(long peakBytes, long limitBytes) {
        limit = limitBytes;
        figures.add(
                peakBytes == 0
                        ? "Peak resident memory: unknown, because only Linux reports it."
                        : String.format(
                                Locale.ROOT,
                                "Peak resident memory: %,.0f MB (goal: under 700). That is %s the container limit of"
                                        + " %,.0f MB from the formula.",
                                peakBytes / MB,
                                peakBytes <= limit ? "within" : "ABOVE",
                                limit / MB));
    }

    /** Prints the figures and the verdict, and writes the file. */
    void finish(SoakVerdict verdict, Path file) throws IOException {
        List<String> problems = verdict.problems();
        String outcome = problems.isEmpty() ? "passed" : "failed";
        List<String> reasons = problems.isEmpty()
                ? List.of(
                        "The model matches, and the early keys still deduplicate.",
                        verdict.failures().get(0))
                : problems;
        figures.forEach(out::println);
        out.println("The soak " + outcome + ".");
        reasons.forEach(reason -> out.println("  " + reason));
        try (InputStream template = Objects.requireNonNull(SoakReport.class.getResourceAsStream("soak.html"))) {
            Files.writeString(
                    file,
                    new String(template.readAllBytes(), StandardCharsets.UTF_8)
                            .replace("{{outcome}}", outcome)
                            .replace("{{charts}}", samples.size() < 2 ? "" : charts())
                            .replace("{{figures}}", items(figures))
                            .replace("{{steps}}", items(steps))
                            .replace("{{reasons}}", items(reasons)));
        }
        out.println("Report: " + file.toAbsolutePath());
    }

    private static String items(List<String> lines) {
        return lines.stream()
                .map(line -> "<li>" + line.replace("&", "&amp;").replace("<", "&lt;") + "</li>")
                .collect(Collectors.joining("\n"));
    }

    private String charts() {
        SoakChart chart = new SoakChart(values(Sample::second), faults);
        List<Line> resident = new ArrayList<>(byNode(Usage::resident));
        resident.add(new Line("container limit", "reference", values(sample -> limit / MB)));
        return chart.draw(
                        "Throughput (commands per second)",
                        false,
                        List.of(
                                new Line("succeeded", "n1", perSecond(Sample::succeeded)),
                                new Line("failed", "failed", perSecond(Sample::failed)),
                                new Line("offered", "reference", values(sample -> (double) rate))))
                + chart.draw(
                        "p99 latency (ms)",
                        true,
                        List.of(new Line(
                                "from the due time to the reply",
                                "n1",
                                values(sample -> known(sample.p99Micros()) / 1e3))))
                + chart.draw("Heap after the latest garbage collection (MB)", false, byNode(Usage::heap))
                + chart.draw("Resident memory (MB)", false, resident)
                + chart.draw("Disk (MB)", false, byNode(Usage::disk));
    }

    private List<Line> byNode(ToLongFunction<Usage> bytes) {
        return IntStream.rangeClosed(1, samples.get(0).nodes().size())
                .mapToObj(n -> new Line(
                        "n" + n,
                        "n" + n,
                        values(sample -> known(bytes.applyAsLong(sample.nodes().get(n - 1))) / MB)))
                .toList();
    }

    private static double known(long value) {
        return value == 0 ? Double.NaN : (double) value;
    }

    private List<Double> values(Function<Sample, Double> figure) {
        return samples.stream().map(figure).toList();
    }

    private List<Double> perSecond(ToLongFunction<Sample> count) {
        List<Double> rates = new ArrayList<>(List.of(Double.NaN));
        for (int i = 1; i < samples.size(); i++) {
            Sample before = samples.get(i - 1);
            Sample after = samples.get(i);
            rates.add((count.applyAsLong(after) - count.applyAsLong(before)) / (after.second() - before.second()));
        }
        return rates;
    }
}
