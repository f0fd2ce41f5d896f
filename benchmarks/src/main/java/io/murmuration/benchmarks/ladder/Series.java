package io.murmuration.benchmarks.ladder;

import io.murmuration.benchmarks.ladder.Costs.Kind;
import io.murmuration.benchmarks.measure.Quartiles;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One side's cumulative costs after each window, and their rows in the report. The first window does not count. */
record Series(List<Costs> readings) {
    static final String HEAD = row("rung, in flight", kind -> kind.title, "per second", "commands");

    /** Unlike a median of windows, this includes rare work such as snapshots and compactions. */
    Costs total() {
        return readings.get(readings.size() - 1).since(readings.get(0));
    }

    /** The cost of a command in the cheapest window. */
    double least(Kind kind) {
        return IntStream.range(1, readings.size())
                .mapToDouble(at -> window(at).perCommand(kind))
                .min()
                .orElseThrow();
    }

    /** Prints the first side and, if there is one, the second and their ratios. */
    static void print(PrintWriter out, String label, List<Series> sides) {
        out.println(sides.get(0).figures(label));
        if (sides.size() > 1) {
            out.println(sides.get(1).figures("  other side"));
            out.println(sides.get(0).ratios(sides.get(1)));
        }
    }

    private String figures(String label) {
        Costs all = total();
        return row(label, kind -> number(all.perCommand(kind)), number(all.perSecond()), "" + all.commands());
    }

    private String ratios(Series other) {
        Costs ours = total();
        Costs theirs = other.total();
        return row(
                        "  ratio",
                        kind -> number(ours.perCommand(kind) / theirs.perCommand(kind)),
                        number(ours.perSecond() / theirs.perSecond()),
                        "")
                + "\n  by window: CPU " + byWindow(other, costs -> costs.perCommand(Kind.CPU))
                + ", per second " + byWindow(other, Costs::perSecond);
    }

    private String byWindow(Series other, ToDoubleFunction<Costs> figure) {
        return Quartiles.of(IntStream.range(1, readings.size())
                        .mapToDouble(at -> figure.applyAsDouble(window(at)) / figure.applyAsDouble(other.window(at))))
                .format(2);
    }

    private Costs window(int at) {
        return readings.get(at).since(readings.get(at - 1));
    }

    private static String number(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, value < 10 ? "%.3f" : "%.1f", value) : "-";
    }

    private static String row(String label, Function<Kind, String> cell, String... more) {
        return Stream.concat(Stream.of(Kind.values()).map(cell), Stream.of(more))
                .map(text -> String.format(" %10s", text))
                .collect(Collectors.joining("", String.format("%-20s", label), ""))
                .stripTrailing();
    }
}
