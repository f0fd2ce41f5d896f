package io.murmuration.compatibility.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An example's real sources, the edits of its second release, and a model of its tables. */
abstract class Example {
    /** Sends lines of CSV as commands of one type, and returns their replies. */
    interface Sender {
        List<String> send(String type, String header, List<String> lines) throws IOException;
    }

    /** The migration multiplies {@code field} of the rows of {@code table}, which is the last of its columns. */
    record Migrated(String type, String table, String field) {}

    final String name;
    final String mainClass;
    final Migrated migrated;
    final String dropped;

    /** The columns that are compared, by table. The first is the key of the entity. */
    final Map<String, String> columns = new TreeMap<>(Map.of("_timers", "_key, name"));

    final Map<String, List<String>> rows = new TreeMap<>();

    private final List<String> classes;

    Example(List<String> classes, Migrated migrated, String dropped) {
        this.classes = classes;
        this.name = classes.get(0).toLowerCase(Locale.ROOT);
        this.mainClass = "io.murmuration.examples." + name + "." + classes.get(0);
        this.migrated = migrated;
        this.dropped = dropped;
    }

    /** Uses the first release, and fills the model. */
    abstract void fill(Sender sender) throws IOException;

    /** Drops a table, and adds the command {@code Forget}, which deletes an entity. */
    abstract void edit(Map<String, String> sources);

    /** Deletes the entity with this number, and returns its key. */
    abstract String forget(int number, Sender sender) throws IOException;

    Map<String, String> sources(boolean edited, int shards) throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (String each : classes) {
            sources.put(
                    each,
                    Files.readString(Path.of(
                            "../examples", name, "src/main/java/io/murmuration/examples", name, each + ".java")));
        }
        replace(sources, classes.get(0), "service(3)", "service(1)");
        replace(sources, classes.get(0), "ofShards(4)", "ofShards(" + shards + ")");
        if (edited) {
            sources.put("ToCents", """
            package io.murmuration.examples.%s;

            import com.fasterxml.jackson.databind.JsonNode;
            import com.fasterxml.jackson.databind.node.ObjectNode;

            public class ToCents extends org.apache.pekko.serialization.jackson.JacksonMigration {
                @Override
                public int currentVersion() {
                    return 2;
                }

                @Override
                public JsonNode transform(int from, JsonNode json) {
                    return ((ObjectNode) json).put("%2$s", json.get("%2$s").asLong() * 100);
                }
            }
            """.formatted(name, migrated.field()));
            edit(sources);
        }
        return sources;
    }

    String migration() {
        return "pekko.serialization.jackson.murmuration-cbor.migrations { \"%1$s%2$s\" = \"%1$sToCents\" }\n"
                .formatted("io.murmuration.examples." + name + ".", migrated.type());
    }

    void upgradeModel() {
        columns.remove(dropped);
        rows.get(migrated.table()).replaceAll(row -> row + "00");
    }

    void add(String table, Object... cells) {
        rows.computeIfAbsent(table, any -> new ArrayList<>())
                .add(Stream.of(cells).map(String::valueOf).collect(Collectors.joining(" ")));
    }

    /** A deletion cancels no timer. */
    void deleteFromModel(String key) {
        rows.forEach((table, lines) -> lines.removeIf(line -> !table.equals("_timers") && line.startsWith(key + " ")));
    }

    static void replace(Map<String, String> sources, String file, String text, String by) {
        assertThat(sources.get(file)).containsOnlyOnce(text);
        sources.put(file, sources.get(file).replace(text, by));
    }

    static List<String> lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).toList();
    }
}
