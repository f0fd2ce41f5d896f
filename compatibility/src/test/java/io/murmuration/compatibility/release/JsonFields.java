package io.murmuration.compatibility.release;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The paths and types in named JSON documents, as in {@code .groups[].term integer}. The type {@code null} promises
 * only that the field exists. A field that programs branch on has its value in place of its type.
 */
final class JsonFields {
    /** The codes of errors and verdicts, and what a client generator takes from an OpenAPI document. */
    private static final Pattern WITH_VALUE = Pattern.compile("\\.(code|outcome|field|verdict|readiness)"
            + "|\\.(paths|components)\\..*\\.(type|format|\\$ref|operationId|in|enum|const|required)(\\[])?");

    /** Whether these are null depends on the moment. */
    private static final Pattern OPTIONAL_TEXT =
            Pattern.compile(".*\\.(why|change|failure|problem|about|views\\[]\\.error)");

    private static final Pattern NODE_NAME = Pattern.compile("n\\d");

    private final Map<String, Set<String>> documents = new TreeMap<>();

    /** Reads what {@link #lines} has returned. */
    static JsonFields parse(List<String> lines) {
        JsonFields parsed = new JsonFields();
        Set<String> fields = Set.of();
        for (String line : lines) {
            if (line.startsWith("  ")) {
                fields.add(line.strip());
            } else if (!line.isBlank() && !line.startsWith("#")) {
                fields = parsed.documents.computeIfAbsent(line, name -> new TreeSet<>());
            }
        }
        return parsed;
    }

    /** Each document's name, followed by its indented fields. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        documents.forEach((name, fields) -> {
            lines.add(name);
            fields.stream().filter(field -> !isImplied(field, fields)).forEach(field -> lines.add("  " + field));
        });
        return lines;
    }

    /** Reads what {@link #qualified} has returned. */
    static JsonFields parseQualified(List<String> fields) {
        return parse(fields.stream()
                .flatMap(field -> field.replaceFirst(": ", "\n  ").lines())
                .toList());
    }

    /** Each field as {@code DOCUMENT: FIELD}. */
    List<String> qualified() {
        List<String> qualified = new ArrayList<>();
        documents.forEach((name, fields) -> fields.forEach(field -> qualified.add(name + ": " + field)));
        return qualified;
    }

    /** Those of the {@link #qualified} fields that are missing here, or have another type. */
    List<String> missing(List<String> qualified) {
        JsonFields expected = parseQualified(qualified);
        return breaks(expected, expected.names());
    }

    Set<String> names() {
        return documents.keySet();
    }

    /** Adds the fields of one more instance of a document. */
    void add(String name, JsonNode document) {
        collect("", document, documents.computeIfAbsent(name, _ -> new TreeSet<>()));
    }

    /** The fields of the named released documents that are missing here, or have another type. */
    List<String> breaks(JsonFields released, Collection<String> names) {
        List<String> breaks = new ArrayList<>();
        for (String name : names) {
            Set<String> fields = documents.getOrDefault(name, Set.of());
            released.documents.getOrDefault(name, Set.of()).stream()
                    .filter(field -> !fields.contains(field) && !isImplied(field, fields))
                    .forEach(field -> breaks.add(name + ": " + field));
        }
        return breaks;
    }

    /** Whether another field shows that this null exists, or lies inside this object or array. */
    private static boolean isImplied(String field, Set<String> fields) {
        String[] words = field.split(" ", 2);
        String path = words[0].equals(".") ? "" : words[0];
        String continuations = switch (words[1]) {
            case "null" -> " .[";
            case "object" -> ".";
            case "array" -> "[";
            default -> "";
        };
        return !continuations.isEmpty()
                && fields.stream()
                        .anyMatch(other -> !other.equals(field)
                                && !other.startsWith(". ")
                                && other.startsWith(path)
                                && continuations.indexOf(other.charAt(path.length())) >= 0);
    }

    private static void collect(String path, JsonNode value, Set<String> fields) {
        fields.add((path.isEmpty() ? "." : path) + " " + describe(path, value));
        if (value.isArray()) {
            // OpenAPI lists an operation's parameters, which their names tell apart.
            value.forEach(item -> collect(
                    path + "["
                            + (path.endsWith(".parameters") ? item.path("name").asText() : "") + "]",
                    item,
                    fields));
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            collect(path + "." + keyOf(path, field.getKey()), field.getValue(), fields);
        }
    }

    /** Which nodes and groups are keys depends on the placement. */
    private static String keyOf(String path, String name) {
        if (path.equals(".reaches")) {
            return "GROUP";
        }
        return NODE_NAME.matcher(name).matches() ? "NODE" : name.replace(' ', '_');
    }

    private static String describe(String path, JsonNode value) {
        if (value.isValueNode()
                && (WITH_VALUE.matcher(path).matches() || value.asText().startsWith("urn:"))) {
            return value.toString();
        }
        if ((value.isNull() || value.isTextual()) && OPTIONAL_TEXT.matcher(path).matches()) {
            return "string or null";
        }
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }
}
