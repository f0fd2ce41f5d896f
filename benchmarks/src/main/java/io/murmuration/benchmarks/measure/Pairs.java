package io.murmuration.benchmarks.measure;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;

/** Compares two sides in alternating windows. A ratio is taken within each round, so slow drift cancels out. */
public final class Pairs {
    private Pairs() {}

    /** One window of one side. {@code others} is the background load and steal time, in percent of a core. */
    public record Sample(long commands, long nanos, long cpuNanos, long others) {
        public static Sample of(long commands, CpuTimes before, CpuTimes after) {
            return new Sample(
                    commands,
                    after.at() - before.at(),
                    after.since(before).stream().mapToLong(Duration::toNanos).sum(),
                    after.othersPercent(before) + after.stolenPercent(before));
        }

        public double perSecond() {
            return commands * 1e9 / nanos;
        }

        double cpuNanosEach() {
            return (double) cpuNanos / commands;
        }
    }

    private record Round(Sample side, Sample base) {}

    /** Prints the medians of both sides, and the median and quartiles of their ratios. The order flips each round. */
    public static void compare(PrintWriter out, String title, int count, Callable<Sample> side, Callable<Sample> base)
            throws Exception {
        List<Round> rounds = new ArrayList<>();
        for (int round = 0; round < count; round++) {
            Sample first = (round % 2 == 0 ? base : side).call();
            Sample second = (round % 2 == 0 ? side : base).call();
            rounds.add(round % 2 == 0 ? new Round(second, first) : new Round(first, second));
        }
        out.printf(
                Locale.ROOT,
                "%s (%d rounds, %,.0f and %,.0f commands per window, other load %.0f%% of a core)%n",
                title,
                count,
                median(rounds, each -> each.side().commands()),
                median(rounds, each -> each.base().commands()),
                median(
                        rounds,
                        each -> Math.max(each.side().others(), each.base().others())));
        print(out, "commands per second", rounds, Sample::perSecond);
        print(out, "CPU ns per command", rounds, Sample::cpuNanosEach);
    }

    private static void print(PrintWriter out, String name, List<Round> rounds, ToDoubleFunction<Sample> figure) {
        Quartiles ratio = Quartiles.of(rounds.stream()
                .mapToDouble(each -> figure.applyAsDouble(each.side()) / figure.applyAsDouble(each.base())));
        out.printf(
                Locale.ROOT,
                "  %-20s %,10.0f against %,10.0f, ratio %.3f (quartiles %.3f to %.3f)%n",
                name,
                median(rounds, each -> figure.applyAsDouble(each.side())),
                median(rounds, each -> figure.applyAsDouble(each.base())),
                ratio.median(),
                ratio.lower(),
                ratio.upper());
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
        return Quartiles.of(rounds.stream().mapToDouble(figure)).median();
    }
}
