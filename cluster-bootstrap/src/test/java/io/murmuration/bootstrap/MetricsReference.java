package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.ReferencePage.header;
import static io.murmuration.bootstrap.ReferencePage.markdown;
import static io.murmuration.bootstrap.ReferencePage.row;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Generates the metrics reference from a scrape, because a meter gets its type and labels when it is registered. */
final class MetricsReference {
    private static final String INTRODUCTION = """
            # Metrics reference

            These are the metrics that a node serves at `/metrics`, under their Prometheus names.
            [Monitoring](../operations/monitoring.md) explains how to collect them, and covers the JVM's metrics.

            Every series also has the label `node`. Histograms have buckets from 100 µs to 10 s, and a `_max` gauge for
            the last few minutes. The gauges of a feature appear only on nodes that use it.
            """;

    /** The page's sections in order. A metric belongs to the last one that matches its name and labels. */
    private static final List<Section> SECTIONS = List.of(
            new Section("The node", "the-node", ".*"),
            new Section("Requests", "requests", "(ask|read|pending_commands|memory|waiters|queue|clients).*"),
            new Section("Each group", "each-group", ".*\\bgroup\\b.*"),
            new Section(
                    "Timers, effects and idempotency keys",
                    "timers-effects-and-idempotency-keys",
                    ".*(timer|effect|idempotency|fold|machine).*"),
            new Section("Entities", "entities", "(entit|index|feed|projection).*"),
            new Section("Sharded services", "sharded-services", "sharding.*"),
            new Section("Certificates", "certificates", "certificate.*"));

    private record Section(String title, String anchor, String pattern) {}

    private MetricsReference() {}

    static String of(Scrape scrape) {
        Map<String, String> descriptions = comments(scrape, "HELP");
        Map<Integer, String> rows = new TreeMap<>();
        comments(scrape, "TYPE").forEach((name, type) -> {
            Set<String> labels = new TreeSet<>();
            scrape.select(type.equals("histogram") ? name + "_count" : name)
                    .forEach(sample -> labels.addAll(sample.labels().keySet()));
            assertThat(labels.remove("node")).as("%s has the label node", name).isTrue();
            assertThat(descriptions.get(name)).as("the description of %s", name).isNotBlank();
            String listed = labels.isEmpty() ? "" : "`" + String.join("`, `", labels) + "`";
            String row = row("`murmuration_" + name + "`", type, listed, markdown(descriptions.get(name)));
            rows.merge(sectionOf(name + labels), row, String::concat);
        });
        StringBuilder page = new StringBuilder(INTRODUCTION);
        rows.forEach((index, table) -> {
            Section section = SECTIONS.get(index);
            page.append("\n## " + section.title() + "\n\n")
                    .append("See [how to read these metrics](../operations/monitoring.md#" + section.anchor() + ").\n")
                    .append(header("Name", "Type", "Labels", "Meaning"))
                    .append(table);
        });
        return page.toString();
    }

    private static int sectionOf(String metric) {
        int index = SECTIONS.size() - 1;
        while (!metric.matches(SECTIONS.get(index).pattern())) {
            index--;
        }
        return index;
    }

    private static Map<String, String> comments(Scrape scrape, String kind) {
        Map<String, String> byName = new TreeMap<>();
        Pattern.compile("(?m)^# " + kind + " murmuration_(\\w+) (.*)")
                .matcher(scrape.text())
                .results()
                .filter(line -> !line.group(1).endsWith("_seconds_max"))
                .forEach(line -> byName.put(line.group(1), line.group(2)));
        return byName;
    }
}
