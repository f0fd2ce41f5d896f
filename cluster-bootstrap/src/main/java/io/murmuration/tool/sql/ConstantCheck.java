package io.murmuration.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.tool.cli.CommandException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a query that compares an enum or {@code _type} with a name that it cannot have. DuckDB would take that for a
 * text that never matches, so a typing error, or the new name of a renamed constant, would select the wrong rows.
 */
final class ConstantCheck {
    private static final Set<String> COMPARISONS = Set.of(
            "COMPARE_EQUAL",
            "COMPARE_NOTEQUAL",
            "COMPARE_DISTINCT_FROM",
            "COMPARE_NOT_DISTINCT_FROM",
            "COMPARE_IN",
            "COMPARE_NOT_IN");

    /**
     * A column or a field of a struct.
     *
     * @param constants all that it can hold, or null if it is no enum
     */
    record Field(String table, String name, @Nullable Set<String> constants) {}

    private final List<Field> fields;

    /** The stored tables that the query names, by their names and aliases. */
    private final Map<String, Set<String>> tables = new HashMap<>();

    private ConstantCheck(JsonNode parsed, List<Field> all) {
        for (JsonNode table : parsed.findParents("table_name")) {
            String name = lower(table.path("table_name").asText());
            Stream.of(name, lower(table.path("alias").asText()))
                    .forEach(each ->
                            tables.computeIfAbsent(each, any -> new HashSet<>()).add(name));
        }
        this.fields = all.stream()
                .filter(field -> tables.containsKey(lower(field.table)))
                .toList();
    }

    /** {@code parsed} is the result of DuckDB's {@code json_serialize_sql}. */
    static void check(JsonNode parsed, List<Field> fields) {
        new ConstantCheck(parsed, fields).visit(parsed, Set.of());
    }

    /** The names that these parts of a query give to values, which need not be those of the stored columns. */
    private static Set<String> withAliases(Set<String> known, JsonNode... parts) {
        Set<String> all = new HashSet<>(known);
        for (JsonNode part : parts) {
            for (String property : List.of("alias", "aliases", "column_name_alias")) {
                for (JsonNode names : part.findValues(property)) {
                    all.add(lower(names.asText()));
                    names.forEach(name -> all.add(lower(name.asText())));
                }
            }
        }
        return all;
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private void visit(JsonNode node, Set<String> outer) {
        if (COMPARISONS.contains(node.path("type").asText())) {
            // A comparison has two sides, and IN has children, of which the first is compared with the others.
            List<JsonNode> operands = new ArrayList<>(List.of(node.path("left"), node.path("right")));
            node.path("children").forEach(operands::add);
            operands.stream().limit(3).forEach(operand -> compare(operand.path("column_names"), operands, outer));
        }
        // In these clauses, a column hides the alias of a result.
        Set<String> inputs = withAliases(outer, node.path("cte_map"), node.path("from_table"));
        Set<String> results = withAliases(inputs, node.path("select_list"));
        List<JsonNode> early = List.of(node.path("where_clause"), node.path("from_table"));
        node.forEach(child -> visit(child, early.contains(child) ? inputs : results));
    }

    /** The query is not bound yet, so a name without a table may stand for any field that has it. */
    private void compare(JsonNode path, List<JsonNode> operands, Set<String> aliases) {
        String name = path.path(path.size() - 1).asText();
        String first = path.size() > 1 ? lower(path.path(0).asText()) : null;
        Set<String> named = tables.get(first);
        if (aliases.contains(lower(name)) || (named == null && first != null && aliases.contains(first))) {
            return;
        }
        Set<String> known = new TreeSet<>();
        for (Field field : fields) {
            if (field.name.equalsIgnoreCase(name) && (named == null || named.contains(lower(field.table)))) {
                if (field.constants == null) {
                    return;
                }
                known.addAll(field.constants);
            }
        }
        for (JsonNode operand : operands) {
            JsonNode text = operand.path("value").path("value");
            if (text.isTextual() && !known.isEmpty() && !known.contains(text.asText())) {
                throw CommandException.unusable(name + " is never " + Database.text(text.asText()) + ". Its values are "
                        + String.join(", ", known) + ". A renamed constant or class keeps its first name here."
                        + " To compare it as any text, write " + name + "::varchar.");
            }
        }
    }
}
