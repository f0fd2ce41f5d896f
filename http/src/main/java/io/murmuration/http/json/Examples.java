package io.murmuration.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes values that satisfy the schemas of requests. Swagger UI's own have unknown fields, invalid keys and text in
 * place of a recursive type. Not thread-safe.
 */
public final class Examples {
    /** Bounds the length of a text, and the number of values in an example. */
    static final int SIZE_MAX = 4_096;

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final ObjectNode definitions;
    private final Set<String> enclosing = new HashSet<>();
    private int values;

    private Examples(ObjectNode definitions) {
        this.definitions = definitions;
    }

    /** Null if none was found, as for most patterns. */
    public static @Nullable JsonNode of(JsonNode schema, ObjectNode definitions) {
        return new Examples(definitions).value(schema, 0);
    }

    /** For a schema without an example: gives one to each part that can have it, and leaves the rest to Swagger UI. */
    public static void addToParts(ObjectNode schema, ObjectNode definitions) {
        new Examples(definitions).annotate(schema);
    }

    private void annotate(JsonNode node) {
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        if (schema.has("$ref")) {
            if (enclosing.add(nameOf(schema))) {
                annotate(definitions.path(nameOf(schema)));
            }
            return;
        }
        JsonNode example = of(schema, definitions);
        if (example != null) {
            schema.putArray("examples").add(example);
        } else {
            List.of("properties", "oneOf", "anyOf")
                    .forEach(parts -> schema.path(parts).forEach(this::annotate));
            List.of("items", "additionalProperties").forEach(part -> annotate(schema.path(part)));
        }
    }

    private static String nameOf(JsonNode reference) {
        return reference.path("$ref").asText().replaceFirst(".*/", "");
    }

    /** Another {@code variant} gives another value where that is easy, for sets and keys. */
    private @Nullable JsonNode value(JsonNode schema, int variant) {
        if (++values > SIZE_MAX) {
            return null;
        } else if (schema.has("$ref")) {
            String name = nameOf(schema);
            if (!enclosing.add(name)) {
                return null;
            }
            JsonNode found = value(definitions.path(name), variant);
            enclosing.remove(name);
            return found;
        } else if (schema.has("const")) {
            return schema.get("const");
        } else if (schema.has("enum") || schema.has("examples")) {
            JsonNode choices = schema.path(schema.has("enum") ? "enum" : "examples");
            return choices.get(Math.min(variant, choices.size() - 1));
        }
        return switch (schema.path("type").asText()) {
            case "null" -> JSON.nullNode();
            case "boolean" -> JSON.booleanNode(variant > 0);
            case "integer", "number" -> DecimalNode.valueOf(number(schema, variant));
            case "string" -> text(schema, variant);
            case "array" -> array(schema);
            case "object" -> schema.has("propertyNames") ? map(schema) : record(schema, variant);
            default ->
                schema.path(schema.has("oneOf") ? "oneOf" : "anyOf")
                        .valueStream()
                        .flatMap(choice -> Stream.ofNullable(value(choice, variant)))
                        .findFirst()
                        .orElse(null);
        };
    }

    private static BigDecimal number(JsonNode schema, int variant) {
        BigDecimal value = BigDecimal.valueOf(1L + variant);
        JsonNode low = schema.path(schema.has("minimum") ? "minimum" : "exclusiveMinimum");
        JsonNode high = schema.path(schema.has("maximum") ? "maximum" : "exclusiveMaximum");
        if (low.isNumber()
                && high.isNumber()
                && !(schema.has("minimum") && schema.has("maximum"))
                && high.decimalValue().subtract(low.decimalValue()).doubleValue() <= 1) {
            return low.decimalValue().add(high.decimalValue()).divide(BigDecimal.valueOf(2));
        }
        if (low.isNumber()) {
            value = value.max(low.decimalValue().add(BigDecimal.valueOf(variant + (schema.has("minimum") ? 0L : 1L))));
        }
        return high.isNumber()
                ? value.min(high.decimalValue().subtract(schema.has("maximum") ? BigDecimal.ZERO : BigDecimal.ONE))
                : value;
    }

    /** The default length of four is also valid Base64. */
    private static @Nullable JsonNode text(JsonNode schema, int variant) {
        int min = schema.path("minLength").asInt();
        int max = Math.min(SIZE_MAX, schema.path("maxLength").asInt(SIZE_MAX));
        String letters = Character.toString('a' + variant % 26).repeat(Math.min(max, Math.max(min, 4)));
        return Stream.of(letters, number(schema, variant).toPlainString(), "true")
                .filter(each -> each.length() >= min && each.length() <= max)
                .filter(Pattern.compile(schema.path("pattern").asText()).asPredicate())
                .findFirst()
                .map(JSON::textNode)
                .orElse(null);
    }

    private @Nullable JsonNode array(JsonNode schema) {
        ArrayNode array = JSON.arrayNode();
        for (int index = 0; index < size(schema, "Items"); index++) {
            Optional.ofNullable(value(schema.path("items"), index)).ifPresent(array::add);
        }
        return array.size() < schema.path("minItems").asInt() ? null : array;
    }

    private @Nullable JsonNode map(JsonNode schema) {
        ObjectNode map = JSON.objectNode();
        for (int index = 0; index < size(schema, "Properties"); index++) {
            JsonNode key = value(schema.path("propertyNames"), index);
            JsonNode value = value(schema.path("additionalProperties"), index);
            if (key != null && value != null) {
                map.set(key.asText(), value);
            }
        }
        return map.size() < schema.path("minProperties").asInt() ? null : map;
    }

    private static int size(JsonNode schema, String unit) {
        return Math.min(
                Math.min(SIZE_MAX, schema.path("max" + unit).asInt(SIZE_MAX)),
                schema.path("min" + unit).asInt(1));
    }

    private @Nullable JsonNode record(JsonNode schema, int variant) {
        ObjectNode record = JSON.objectNode();
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            JsonNode value = value(field.getValue(), variant);
            if (value == null) {
                return null;
            }
            record.set(field.getKey(), value);
        }
        return record;
    }
}
