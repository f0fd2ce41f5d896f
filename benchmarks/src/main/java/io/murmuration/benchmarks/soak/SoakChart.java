package io.murmuration.benchmarks.soak;

import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;

/**
 * Draws figures over time as inline SVG.
 *
 * @param seconds the time of each value of a line, ascending and not empty
 * @param faults the periods to shade
 */
record SoakChart(List<Double> seconds, List<Span> faults) {
    private static final int LEFT = 64;
    private static final int WIDTH = 910;
    private static final int TOP = 22;
    private static final int HEIGHT = 160;

    record Span(String name, double from, double to) {}

    /** A value that is NaN leaves a gap. {@code style} is a class of the report's style sheet. */
    record Line(String name, String style, List<Double> values) {}

    String draw(String title, boolean logarithmic, List<Line> lines) {
        DoubleUnaryOperator scale = value -> logarithmic ? Math.log10(Math.max(1, value)) : value;
        double highest = lines.stream()
                .flatMap(line -> line.values().stream())
                .filter(Double::isFinite)
                .mapToDouble(scale::applyAsDouble)
                .reduce(1, Math::max);
        double step = logarithmic ? 1 : roundStep(highest / 5);
        int steps = (int) Math.ceil(highest / step);

        Formatter svg = new Formatter(Locale.ROOT);
        svg.format("<h2>%s</h2>%n<p class='legend'>", title);
        lines.forEach(line -> svg.format("<span class='%s'>%s</span> ", line.style(), line.name()));
        svg.format("</p>%n<svg viewBox='0 0 1000 206' role='img' aria-label='%s'>%n", title);
        drawTime(svg);
        for (int tick = 0; tick <= steps; tick++) {
            double y = y((double) tick / steps);
            svg.format("<path class='grid' d='M%d %.1fh%d'/>", LEFT, y, WIDTH);
            svg.format(
                    "<text x='%d' y='%.1f' text-anchor='end'>%,.0f</text>%n",
                    LEFT - 8, y + 4, logarithmic ? Math.pow(10, tick) : tick * step);
        }
        for (Line line : lines) {
            svg.format("<path class='%s' d='", line.style());
            for (int i = 0; i < seconds.size(); i++) {
                double value = line.values().get(i);
                if (Double.isFinite(value)) {
                    boolean joined = i > 0 && Double.isFinite(line.values().get(i - 1));
                    svg.format(
                            joined ? "L%.1f %.1f" : "M%.1f %.1fh0",
                            x(seconds.get(i)),
                            y(scale.applyAsDouble(value) / (steps * step)));
                }
            }
            svg.format("'/>%n");
        }
        return svg.format("</svg>%n").toString();
    }

    private void drawTime(Formatter svg) {
        for (Span fault : faults) {
            double x = x(fault.from());
            svg.format(
                    "<rect x='%.1f' y='%d' width='%.1f' height='%d'/>", x, TOP, Math.max(1, x(fault.to()) - x), HEIGHT);
            svg.format("<text x='%.1f' y='%d'>%s</text>%n", x, TOP - 6, fault.name());
        }
        int unit = end() < 300 ? 1 : 60;
        long step = (long) roundStep(end() / unit / 13);
        for (long tick = 0; tick * unit <= end(); tick += step) {
            svg.format(
                    "<text x='%.1f' y='%d' text-anchor='middle'>%d %s</text>%n",
                    x((double) tick * unit), TOP + HEIGHT + 18, tick, unit == 1 ? "s" : "min");
        }
    }

    /** Rounds up to 1, 2 or 5 times a power of ten. */
    private static double roundStep(double least) {
        double power = Math.pow(10, Math.floor(Math.log10(Math.max(1, least))));
        return power
                * IntStream.of(1, 2, 5)
                        .filter(factor -> factor * power >= least)
                        .findFirst()
                        .orElse(10);
    }

    private double end() {
        return seconds.get(seconds.size() - 1);
    }

    private double x(double second) {
        return LEFT + WIDTH * Math.min(1, second / end());
    }

    private static double y(double share) {
        return TOP + HEIGHT * (1 - share);
    }
}
