package io.murmuration.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.tool.cli.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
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

    private ConstantCheck() {}

    /** {@code parsed} is the result of DuckDB's {@code json_serialize_sql}. */
    static void check(JsonNode parsed, List<Field> fields) {
        Set<String> tables = namesIn(parsed, "table_name");
        Set<String> aliases = namesIn(parsed, "alias");
        List<Field> used = fields.stream()
                .filter(field -> tables.contains(lower(field.table)) && !aliases.contains(lower(field.name)))
                .toList();
        visit(parsed, used);
    }

    private static Set<String> namesIn(JsonNode parsed, String property) {
        return parsed.findValuesAsText(property).stream()
                .map(ConstantCheck::lower)
                .collect(Collectors.toSet());
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static void visit(JsonNode node, List<Field> fields) {
        if (COMPARISONS.contains(node.path("type").asText())) {
            List<JsonNode> operands = new ArrayList<>(List.of(node.path("left"), node.path("right")));
            node.path("children").forEach(operands::add);
            for (JsonNode operand : operands) {
                JsonNode path = operand.path("column_names");
                if (!path.isEmpty()) {
                    compare(path.get(path.size() - 1).asText(), operands, fields);
                }
            }
        }
        node.forEach(child -> visit(child, fields));
    }

    /** The query is not bound yet, so a name may stand for any field that has it. */
    private static void compare(String name, List<JsonNode> operands, List<Field> fields) {
        Set<String> known = new TreeSet<>();
        for (Field field : fields) {
            if (field.name.equalsIgnoreCase(name)) {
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
