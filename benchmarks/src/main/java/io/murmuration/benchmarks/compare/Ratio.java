package io.murmuration.benchmarks.compare;

import io.murmuration.benchmarks.measure.Medians;
import io.murmuration.benchmarks.measure.Quartiles;
import io.murmuration.benchmarks.measure.Window;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * One workload on Murmuration and on another system.
 *
 * @param perSecond Murmuration's median throughput divided by the other's
 * @param p50 the same for the median latency
 * @param passes the ratios of the throughput within each pass
 */
record Ratio(
        Medians ours,
        Medians theirs,
        double perSecond,
        double p50,
        Quartiles passes,
        Quartiles ourCpuMicros,
        Quartiles theirCpuMicros) {
    /** Each list has one window per pass. */
    static Ratio of(List<Window> own, List<Window> other) {
        Medians ours = Medians.of(own).get(0);
        Medians theirs = Medians.of(other).get(0);
        return new Ratio(
                ours,
                theirs,
                (double) ours.perSecond() / theirs.perSecond(),
                (double) ours.p50() / theirs.p50(),
                Quartiles.of(IntStream.range(0, own.size())
                        .mapToDouble(i -> (double) own.get(i).perSecond()
                                / Math.max(1, other.get(i).perSecond()))),
                Quartiles.of(own.stream().mapToDouble(Window::cpuMicrosOfAll)),
                Quartiles.of(other.stream().mapToDouble(Window::cpuMicrosOfAll)));
    }

    String rows() {
        return String.format(
                Locale.ROOT,
                "%s%n%s%n      ratio %.2f, by pass %s; of p50 %.2f; CPU us %s against %s",
                ours.row(),
                theirs.row(),
                perSecond,
                passes.format(2),
                p50,
                ourCpuMicros.format(1),
                theirCpuMicros.format(1));
    }
}
