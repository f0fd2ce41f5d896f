package io.murmuration.benchmarks.measure;

import java.util.Locale;
import java.util.stream.DoubleStream;

/** The quartiles of a figure over several windows, interpolated between neighbors. */
public record Quartiles(double lower, double median, double upper) {
    public static Quartiles of(DoubleStream figures) {
        double[] sorted = figures.sorted().toArray();
        return new Quartiles(at(sorted, 0.25), at(sorted, 0.5), at(sorted, 0.75));
    }

    private static double at(double[] sorted, double share) {
        double at = share * (sorted.length - 1);
        int below = (int) at;
        return sorted[below] + (at - below) * (sorted[(int) Math.ceil(at)] - sorted[below]);
    }

    /** Returns the median, and the other quartiles in parentheses. */
    public String format(int decimals) {
        String number = "%." + decimals + "f";
        return String.format(Locale.ROOT, number + " (" + number + " to " + number + ")", median, lower, upper);
    }
}
