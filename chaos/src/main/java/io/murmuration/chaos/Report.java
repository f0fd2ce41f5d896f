package io.murmuration.chaos;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.testkit.history.Operation.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fills the report's template. The result is one file that loads nothing, and only its charts need JavaScript. */
final class Report {
    private static final String OWN = "io/murmuration/chaos/";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(\\w+)}}");

    private Report() {}

    static String html(String repeat, Findings findings) throws IOException {
        Properties webjar = new Properties();
        webjar.load(new StringReader(resource("META-INF/maven/org.webjars.npm/uplot/pom.properties")));
        String uplot = "META-INF/resources/webjars/uplot/" + webjar.getProperty("version") + "/dist/";
        Map<String, String> parts = new HashMap<>();
        parts.put("styles", resource(uplot + "uPlot.min.css") + resource(OWN + "report.css"));
        parts.put("scripts", resource(uplot + "uPlot.iife.min.js") + resource(OWN + "report.js"));
        parts.put("data", data(findings));
        parts.put("outcome", findings.outcome().name().toLowerCase(Locale.ROOT).replace('_', ' '));
        parts.put("explanation", escape(findings.explanation()));
        parts.put("repeat", escape(repeat));
        parts.put("totals", totals(findings));
        parts.put("faults", rows(findings.injections.stream().map(Report::row)));
        parts.put("growth", rows(Growth.of(findings.samples).stream().map(Report::row)));
        Map<String, Resources> last = new LinkedHashMap<>();
        findings.samples.forEach(sample -> last.put(sample.process(), sample));
        parts.put("processes", rows(last.values().stream().map(Report::row)));
        // One pass, so that a placeholder in a user's text stays text.
        return PLACEHOLDER
                .matcher(resource(OWN + "report.html"))
                .replaceAll(found -> Matcher.quoteReplacement(Objects.requireNonNull(parts.get(found.group(1)))));
    }

    private record Band(String kind, double from, double to, String action, boolean applied) {}

    private record Data(Timeline timeline, List<Band> faults, List<Resources> samples) {}

    private static String data(Findings findings) throws IOException {
        List<Band> bands = findings.injections.stream()
                .map(fault -> new Band(
                        fault.kind.label(),
                        fault.fromMillis / 1e3,
                        fault.toMillis / 1e3,
                        fault.action,
                        fault.applied()))
                .toList();
        return new ObjectMapper(Parsers.json())
                .writeValueAsString(new Data(Timeline.of(findings.calls), bands, findings.samples))
                .replace("<", "\\u003c");
    }

    private static String totals(Findings findings) {
        Map<String, Stream<?>> totals = new LinkedHashMap<>();
        List<Call> calls = findings.calls;
        totals.put("commands answered", calls.stream().filter(call -> call.isAnswered() && !call.isRead()));
        totals.put("reads answered", calls.stream().filter(call -> call.isAnswered() && call.isRead()));
        totals.put("calls refused", calls.stream().filter(call -> call.status() == Status.FAIL));
        totals.put("unknown outcomes", calls.stream().filter(call -> call.status() == Status.UNKNOWN));
        totals.put("faults applied", findings.injections.stream().filter(Injection::applied));
        totals.put("faults not applied", findings.injections.stream().filter(fault -> !fault.applied()));
        return totals.entrySet().stream()
                .map(total -> String.format(
                        Locale.ROOT, "<li><b>%,d</b> %s</li>", total.getValue().count(), total.getKey()))
                .collect(Collectors.joining());
    }

    private static List<String> row(Injection fault) {
        return List.of(
                time(fault.fromMillis),
                String.format(Locale.ROOT, "%.1f s", (fault.toMillis - fault.fromMillis) / 1e3),
                fault.kind.label(),
                fault.action,
                (fault.applied() ? "" : "NOT APPLIED: ") + fault.evidence(),
                fault.outages(),
                fault.recovery);
    }

    private static List<String> row(Growth growth) {
        Growth.Kind kind = growth.kind();
        return List.of(
                growth.process(),
                kind.label,
                growth.samples() + " in " + time(growth.spanMillis()),
                kind.format(growth.early()),
                kind.format(growth.middle()),
                kind.format(growth.late()),
                growth.leaks() ? "GROWS" : "steady");
    }

    private static List<String> row(Resources sample) {
        return List.of(
                sample.process(),
                time(sample.atMillis()),
                time(sample.ageMillis()),
                Long.toString(sample.threads()),
                Long.toString(sample.descriptors()),
                Growth.Kind.HEAP.format(sample.heapBytes()));
    }

    private static String rows(Stream<List<String>> rows) {
        String html = rows.map(cells -> cells.stream()
                        .map(Report::escape)
                        .collect(Collectors.joining("</td><td>", "<tr><td>", "</td></tr>\n")))
                .collect(Collectors.joining());
        return html.isEmpty() ? "<tr><td colspan=\"7\">None.</td></tr>" : html;
    }

    /** Formats a time of the run as minutes and seconds. */
    static String time(long millis) {
        return String.format(Locale.ROOT, "%d:%02d", millis / 60_000, millis / 1_000 % 60);
    }

    private static String escape(String text) {
        // A shortened value may end within a surrogate pair, which no file could hold.
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;");
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Report.class.getResourceAsStream("/" + name)) {
            if (in == null) {
                throw new IOException(name + " is missing from the class path.");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8) + "\n";
        }
    }
}
