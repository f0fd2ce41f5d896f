package io.murmuration.benchmarks.measure;

import io.murmuration.benchmarks.measure.Pairs.Sample;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The windows of two sides. Unlike in {@link Pairs}, a window is the sum of several slices, so it can span snapshots
 * and compactions although the sides alternate often.
 */
public record Interleaving(List<Sample> side, List<Sample> base) {
    /** The order of the sides flips with each window. */
    public static Interleaving measure(int windows, int slices, Callable<Sample> side, Callable<Sample> base)
            throws Exception {
        Interleaving result = new Interleaving(new ArrayList<>(), new ArrayList<>());
        for (int window = 0; window < windows; window++) {
            boolean sideFirst = window % 2 == 0;
            List<Sample> first = new ArrayList<>();
            List<Sample> second = new ArrayList<>();
            for (int slice = 0; slice < slices; slice++) {
                first.add((sideFirst ? side : base).call());
                second.add((sideFirst ? base : side).call());
            }
            result.side.add(sum(sideFirst ? first : second));
            result.base.add(sum(sideFirst ? second : first));
        }
        return result;
    }

    /** Spreads each side's remaining work evenly over its windows, so that no median can hide it. */
    public Interleaving charging(Sample sideDebt, Sample baseDebt) {
        return new Interleaving(charging(side, sideDebt), charging(base, baseDebt));
    }

    private static List<Sample> charging(List<Sample> windows, Sample debt) {
        return windows.stream()
                .map(each -> new Sample(
                        each.commands(),
                        each.nanos() + debt.nanos() / windows.size(),
                        each.cpuNanos() + debt.cpuNanos() / windows.size(),
                        each.others()))
                .toList();
    }

    public void print(PrintWriter out) {
        print(out, "commands per second", Sample::perSecond);
        print(out, "CPU ns per command", Sample::cpuNanosEach);
        out.printf(
                Locale.ROOT,
                "  %-20s %,10d against %,10d, ratio of the overall rates %.3f; other load %d%% of a core%n",
                "commands in all",
                sum(side).commands(),
                sum(base).commands(),
                sum(side).perSecond() / sum(base).perSecond(),
                Math.max(sum(side).others(), sum(base).others()));
    }

    private void print(PrintWriter out, String name, ToDoubleFunction<Sample> figure) {
        print(out, name, side, base, figure);
    }

    /** Prints the ratio of two medians, and the quartiles of the ratios of the windows that ran together. */
    public static <T> void print(PrintWriter out, String name, List<T> side, List<T> base, ToDoubleFunction<T> figure) {
        double ours = Quartiles.of(side.stream().mapToDouble(figure)).median();
        double theirs = Quartiles.of(base.stream().mapToDouble(figure)).median();
        Quartiles each = Quartiles.of(IntStream.range(0, side.size())
                .mapToDouble(at -> figure.applyAsDouble(side.get(at)) / figure.applyAsDouble(base.get(at))));
        out.printf(
                Locale.ROOT,
                "  %-20s %,10.0f against %,10.0f, ratio of medians %.3f; by window %s%n",
                name,
                ours,
                theirs,
                ours / theirs,
                each.format(3));
    }

    private static Sample sum(List<Sample> samples) {
        return new Sample(
                samples.stream().mapToLong(Sample::commands).sum(),
                samples.stream().mapToLong(Sample::nanos).sum(),
                samples.stream().mapToLong(Sample::cpuNanos).sum(),
                Math.round(samples.stream().mapToLong(Sample::others).average().orElse(0)));
    }
}
