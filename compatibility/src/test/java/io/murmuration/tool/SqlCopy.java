package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.cbor.JsonTags;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A saved copy of {@code murmuration sql}. It is in this package to get the tool's command line. */
public record SqlCopy(Path file) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the values of each row, separated by spaces. */
    public List<String> lines(String query) {
        List<String> lines = new ArrayList<>();
        for (JsonNode row : rows(query)) {
            lines.add(row.properties().stream()
                    .map(cell -> cell.getValue().asText())
                    .collect(Collectors.joining(" ")));
        }
        return lines;
    }

    private JsonNode rows(String query) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = MurmurationCommand.line()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute("sql", file.toString(), query, "--json");
        assertThat(code).as("%s: %s", query, err).isZero();
        return parse(out.toString()).path("rows");
    }

    /** Requires the same entities, rows, timers and effects as an export of the same moment. */
    public void requireEqualTo(Path export) throws IOException {
        List<String> expected = new ArrayList<>();
        for (String text : Files.readAllLines(export)) {
            JsonNode line = parse(text);
            String kind = line.path("kind").asText();
            String table = switch (line.path("record").asText()) {
                case "entity" -> kind.isEmpty() ? "entities" : kind;
                case "row" -> line.path("table").asText();
                case "timer" -> "_timers";
                case "effect" -> "_effects";
                default -> "";
            };
            if (!table.isEmpty()) {
                expected.add(
                        describe(table, line.path("shard"), line.path("key"), line.path("name"), line.path("value")));
            }
        }
        List<String> selects = new ArrayList<>();
        for (String table : lines("select table_name from duckdb_tables() where schema_name = 'main'")) {
            String name = table.startsWith("_") ? "name" : "coalesce(to_json(t)->>'_row', '')";
            selects.add(
                    "select '%s' as tab, _shard, _key, %s as name, _value from \"%s\" t".formatted(table, name, table));
        }
        List<String> found = new ArrayList<>();
        rows(String.join(" union all ", selects))
                .forEach(row -> found.add(describe(
                        row.path("tab").asText(),
                        row.path("_shard"),
                        row.path("_key"),
                        row.path("name"),
                        row.path("_value"))));
        assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static String describe(String table, JsonNode shard, JsonNode key, JsonNode name, JsonNode value) {
        if (value instanceof ObjectNode fields) {
            fields.remove(JsonTags.INLINE); // An export has them beside the value.
        }
        return String.join(" ", table, shard.asText(), key.asText(""), name.asText(""), value.toString());
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException malformed) {
            throw new AssertionError(json, malformed);
        }
    }
}
