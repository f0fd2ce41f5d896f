package io.murmuration.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.tool.cli.CommandException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    /** The functions that test whether their arguments have an element in common. */
    private static final Pattern MEMBERSHIP = Pattern.compile("(list|array)_(contains|has|has_any|has_all)|&&|@>|<@");

    private static final Pattern OWN_FIELD = Pattern.compile("(?:\\$\\.|/)?(\\w+)");

    /** The functions that test a text, with the names that their second argument matches. */
    private static final Map<String, BiPredicate<String, String>> MATCHES = Map.of(
            "~~", ConstantCheck::isLike,
            "!~~", ConstantCheck::isLike,
            "~~*", (name, pattern) -> isLike(lower(name), lower(pattern)),
            "!~~*", (name, pattern) -> isLike(lower(name), lower(pattern)),
            "contains", String::contains,
            "starts_with", String::startsWith,
            "prefix", String::startsWith,
            "^@", String::startsWith,
            "ends_with", String::endsWith,
            "suffix", String::endsWith);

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

    private static boolean isLike(String name, String pattern) {
        return name.matches(pattern.codePoints()
                .mapToObj(each -> each == '%' ? ".*" : each == '_' ? "." : Pattern.quote(Character.toString(each)))
                .collect(Collectors.joining()));
    }

    private static String functionOf(JsonNode node) {
        return lower(node.path("function_name").asText());
    }

    /** Those of an operator or a function. */
    private static List<JsonNode> operandsOf(JsonNode node) {
        List<JsonNode> operands = new ArrayList<>();
        node.path("children").forEach(operands::add);
        node.path("arguments").forEach(argument -> operands.add(argument.path("expression")));
        return operands;
    }

    private static JsonNode argument(JsonNode function, int index) {
        return function.path("arguments").path(index).path("expression");
    }

    /** Returns null for anything but a string literal. */
    private static @Nullable String textOf(JsonNode value) {
        return value.at("/literal/kind").asText().equals("STRING")
                ? value.at("/literal/text").asText()
                : null;
    }

    /** Adds a value, or the elements of a list in brackets. */
    private static void flatten(JsonNode value, List<JsonNode> into) {
        if (functionOf(value).matches("list_value|unnest")
                || value.path("type").asText().equals("ARRAY_CONSTRUCTOR")) {
            operandsOf(value).forEach(element -> flatten(element, into));
        } else {
            into.add(value);
        }
    }

    /** The names of a column, where a field of {@code _value} counts as its column. Empty for any other value. */
    private static List<String> pathOf(JsonNode operand) {
        List<String> path = new ArrayList<>();
        operand.path("column_names").forEach(name -> path.add(name.asText()));
        if (functionOf(operand).matches("->>|json_extract_string")) {
            path.addAll(pathOf(argument(operand, 0)));
            Matcher field = OWN_FIELD.matcher(Objects.toString(textOf(argument(operand, 1)), ""));
            if (path.isEmpty() || !path.remove(path.size() - 1).equalsIgnoreCase("_value") || !field.matches()) {
                return List.of();
            }
            path.add(field.group(1));
        }
        return Collections.unmodifiableList(path);
    }

    private void checkOperands(JsonNode node, Set<String> aliases) {
        String function = functionOf(node);
        List<JsonNode> operands = new ArrayList<>();
        operandsOf(node).forEach(child -> flatten(child, operands));
        if (COMPARISONS.contains(node.path("type").asText())) {
            // A comparison has two sides, and IN has children, of which the first is compared with the others.
            operands.addAll(0, List.of(node.path("left"), node.path("right")));
            operands.stream().limit(3).forEach(operand -> compare(operand, operands, String::equals, aliases));
        } else if (MEMBERSHIP.matcher(function).matches()
                || (function.equals("contains") && functionOf(argument(node, 0)).equals("list_value"))) {
            // The second is what the parser makes of IN with brackets.
            operandsOf(node).forEach(child -> compare(child, operands, String::equals, aliases));
        } else if (MATCHES.containsKey(function)) {
            compare(argument(node, 0), operands, MATCHES.get(function), aliases);
        } else if (node.path("subquery_type").asText().equals("ANY")
                && COMPARISONS.contains(node.path("comparison_type").asText())) {
            flatten(node.at("/subquery/node/select_list/0"), operands);
            compare(node.path("child"), operands, String::equals, aliases);
            if (node.at("/subquery/node/from_table/type").asText().equals("EMPTY")) {
                // The parser makes that of ANY with a list, which may be a column.
                operands.forEach(list -> compare(list, List.of(node.path("child")), String::equals, aliases));
            }
        }
    }

    private void visit(JsonNode node, Set<String> outer) {
        checkOperands(node, outer);
        // In these clauses, a column hides the alias of a result.
        Set<String> inputs = withAliases(outer, node.path("cte_map"), node.path("from_table"));
        Set<String> results = withAliases(inputs, node.path("select_list"));
        List<JsonNode> early = List.of(node.path("where_clause"), node.path("from_table"));
        node.forEach(child -> visit(child, early.contains(child) ? inputs : results));
    }

    /** The query is not bound yet, so a name without a table may stand for any field that has it. */
    private void compare(
            JsonNode column, List<JsonNode> operands, BiPredicate<String, String> matches, Set<String> aliases) {
        List<String> path = pathOf(column);
        if (path.isEmpty()) {
            return;
        }
        String name = path.get(path.size() - 1);
        String first = path.size() > 1 ? lower(path.get(0)) : null;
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
            String text = textOf(operand);
            if (text != null && !known.isEmpty() && known.stream().noneMatch(each -> matches.test(each, text))) {
                throw CommandException.unusable(name + " is never " + Database.text(text) + ". Its values are "
                        + String.join(", ", known) + ". A renamed constant or class keeps its first name here."
                        + " To compare it as any text, cast it, as in " + name + "::varchar.");
            }
        }
    }
}
