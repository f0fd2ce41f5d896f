package io.murmuration.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws the ratios of comparisons as SVG. The scale is logarithmic, so a loss looks as large as the same gain. */
final class ComparisonChart {
    private static final int LEFT = 130;
    private static final int TOP = 70;
    private static final int PANEL = 260;
    private static final int ROW = 28;

    /** The room for a bar's label. */
    private static final int MARGIN = 48;

    private static final List<Panel> PANELS = List.of(
            new Panel("1 command in flight", 1), new Panel("64 in flight", 64), new Panel("256 in flight", 256));
    private static final Map<String, String> NAMES = Map.of(
            "aeron",
            "Aeron Cluster",
            "etcd",
            "etcd",
            "jgroups",
            "jgroups-raft",
            "jraft",
            "SOFAJRaft",
            "postgres",
            "PostgreSQL",
            "ratis",
            "Ratis");

    private record Panel(String title, int inFlight) {}

    private record Bar(String system, int inFlight, double ratio) {}

    private ComparisonChart() {}

    public static void main(String[] files) {
        try {
            List<String> lines = new ArrayList<>();
            for (String file : files) {
                lines.addAll(Files.readAllLines(Path.of(file)));
            }
            System.out.print(draw(lines));
        } catch (IOException e) {
            System.err.println("Cannot draw the chart: " + e + "\nUsage: run chart OUTPUT_OF_COMPARE... >chart.svg");
            System.exit(2);
        }
    }

    /** Takes the output of comparisons, and leaves out variants and releases of Murmuration. */
    static String draw(List<String> output) throws IOException {
        List<Bar> bars = bars(output);
        if (bars.isEmpty()) {
            throw new IOException("The input has no comparison of commands with another system.");
        }
        List<String> systems = bars.stream()
                .sorted(Comparator.comparingDouble(Bar::ratio))
                .map(Bar::system)
                .distinct()
                .toList();
        double least = bars.stream().mapToDouble(bar -> Math.log(bar.ratio())).reduce(0, Math::min);
        double most = bars.stream().mapToDouble(bar -> Math.log(bar.ratio())).reduce(1, Math::max);
        double scale = (PANEL - 2 * MARGIN) / (most - least);
        Formatter svg = new Formatter(Locale.ROOT);
        svg.format(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d'"
                        + " font-family='sans-serif' font-size='14'>%n",
                LEFT + PANEL * PANELS.size(), TOP + ROW * systems.size() + 10);
        svg.format("<rect width='100%%' height='100%%' fill='white'/>%n");
        text(svg, 12, 24, "start", "Murmuration's throughput divided by the other system's (logarithmic scale)");
        systems.forEach(system -> text(svg, 12, TOP + ROW * systems.indexOf(system) + 19, "start", system));
        for (Panel panel : PANELS) {
            double axis = LEFT + PANEL * PANELS.indexOf(panel) + MARGIN - least * scale;
            text(svg, axis, TOP - 12, "middle", panel.title());
            bars.stream()
                    .filter(bar -> bar.inFlight() == panel.inFlight())
                    .forEach(bar -> bar(svg, axis, TOP + ROW * systems.indexOf(bar.system()), scale, bar.ratio()));
            svg.format("<path d='M%.1f %dv%d' stroke='black'/>%n", axis, TOP, ROW * systems.size());
        }
        return svg.format("</svg>%n").toString();
    }

    private static void bar(Formatter svg, double axis, int top, double scale, double ratio) {
        double length = Math.log(ratio) * scale;
        boolean loss = ratio < 1;
        svg.format(
                "<path d='M%.1f %dh%.1f' stroke='%s' stroke-width='18'/>%n",
                axis, top + ROW / 2, length, loss ? "#D55E00" : "#0072B2");
        text(
                svg,
                axis + length + (loss ? -5 : 5),
                top + 19,
                loss ? "end" : "start",
                String.format(Locale.ROOT, ratio < 10 ? "%.2f" : "%.0f", ratio));
    }

    private static void text(Formatter svg, double x, int y, String anchor, String text) {
        svg.format("<text x='%.1f' y='%d' text-anchor='%s'>%s</text>%n", x, y, anchor, text);
    }

    private static List<Bar> bars(List<String> output) throws IOException {
        List<Bar> bars = new ArrayList<>();
        for (String json : output.stream().filter(line -> line.startsWith("{")).toList()) {
            for (JsonNode result : new ObjectMapper().readTree(json).findParents("ours")) {
                JsonNode ours = result.path("ours");
                String name = NAMES.get(result.at("/theirs/by").asText());
                double ratio = result.path("perSecond").asDouble();
                if (name != null
                        && ratio > 0
                        && Double.isFinite(ratio)
                        && ours.path("by").asText().equals("murmuration")
                        && ours.path("operation").asText().equals("add")
                        && ours.path("payloadBytes").asInt() == 64) {
                    bars.add(new Bar(name, ours.path("outstanding").asInt(), ratio));
                }
            }
        }
        return bars;
    }
}
