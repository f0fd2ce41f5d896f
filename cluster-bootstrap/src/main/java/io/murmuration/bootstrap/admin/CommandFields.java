package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.murmuration.codec.ValueJson;
import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the fields of one line of an operator's file as a command. It throws {@link BadValue}. Thread-safe. */
final class CommandFields {
    private static final Pattern SEPARATORS = Pattern.compile("[\\s\\h_-]");
    private static final int REASON_CHARS_MAX = 500;

    private final Class<?> type;
    private final ValueJson values;
    private final Map<String, JavaType> stored;

    /** The stored name of a field, by that or its name in the source code, and by the normal forms of both. */
    private final Map<String, String> names = new HashMap<>();

    /** The stored names of the fields that may be or contain null. */
    private final Set<String> nullable;

    CommandFields(Class<?> type, ValueJson values, List<String> nullable) {
        this.type = type;
        this.values = values;
        this.stored = values.fieldsOf(type);
        Map<String, String> exact = values.namesOf(type);
        exact.forEach((name, field) -> names.put(normal(name), field));
        names.putAll(exact);
        this.nullable = nullable.stream()
                .flatMap(name -> Stream.ofNullable(names.getOrDefault(name, names.get(normal(name)))))
                .collect(Collectors.toSet());
    }

    private static String normal(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    Set<String> names() {
        return new TreeSet<>(values.namesOf(type).keySet());
    }

    /**
     * Reads a line.
     *
     * @param fields the JSON of each, by its name in the file
     * @param separator that of a CSV file, whose cells are all strings or null; empty for JSON
     */
    Command<?> read(Map<String, String> fields, String separator) {
        ObjectNode json = Documents.object();
        fields.forEach((name, value) -> {
            String field = names.getOrDefault(name, names.get(normal(name)));
            if (field == null) {
                throw new BadValue("The command has no field " + name + ", but " + stored.keySet()
                        + ". Rename it, or pass --ignore with its name.");
            } else if (json.has(field)) {
                throw new BadValue("The field " + field + " occurs twice.");
            }
            JavaType declared = Objects.requireNonNull(stored.get(field));
            boolean isNull = value.equals("null") && nullable.contains(field);
            json.putRawValue(field, new RawValue(isNull ? value : valueOf(name, declared, value, separator)));
        });
        stored.forEach((field, declared) -> {
            if (!json.has(field) && !declared.isReferenceType()) {
                throw new BadValue("The field " + field + " is missing.");
            }
        });
        try {
            Command<?> command = (Command<?>) values.read(type, ValueJson.bytesOf(json));
            refuseNulls(command);
            return command;
        } catch (IOException invalid) {
            throw new BadValue(Printable.of(reasonOf(invalid), REASON_CHARS_MAX));
        }
    }

    /** A query returns null for a mistyped name or a missing row. The written form omits the empty Optionals. */
    private void refuseNulls(Command<?> command) throws IOException {
        try (JsonParser in = ValueJson.FACTORY.createParser(values.writeByClass(command))) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                JsonPointer place =
                        token == JsonToken.VALUE_NULL ? in.getParsingContext().pathAsPointer() : null;
                if (place != null && !nullable.contains(place.getMatchingProperty())) {
                    throw new BadValue(Printable.of("The command has null at " + place, REASON_CHARS_MAX)
                            + ". Supply a value, or if the fold expects null there, pass --nullable "
                            + place.getMatchingProperty() + ".");
                }
            }
        }
    }

    private static String valueOf(String name, JavaType declared, String json, String separator) {
        JavaType content = declared.isReferenceType() ? declared.getReferencedType() : declared;
        boolean isText = content.hasRawClass(String.class)
                || content.hasRawClass(byte[].class)
                || content.hasRawClass(char.class)
                || content.hasRawClass(Character.class);
        JsonNode value = parse(name, json);
        if (value.isNull() || (!isText && value.isTextual() && value.asText().isBlank())) {
            if (declared.isReferenceType()) {
                return "null";
            } else if (!separator.isEmpty() && declared.hasRawClass(String.class)) {
                return "\"\""; // Most programs write an empty string like a missing value.
            }
            throw new BadValue("The field " + name + " has no value.");
        }
        if (isText
                && !separator.isEmpty()
                && !value.asText().equals(value.asText().strip())) {
            throw new BadValue("The field " + name
                    + " begins or ends with a space. Remove that, or if it belongs to the" + " value, use JSON Lines.");
        } else if (isText || !value.isTextual()) {
            return json;
        }
        String text = value.asText().strip();
        if (separator.equals(";") && CellText.mayHaveThousands(text)) {
            throw new BadValue("The field " + name + " has \"" + text + "\", whose point may be a thousands separator."
                    + " Remove it, or separate the columns with commas.");
        }
        boolean isNested = (text.startsWith("{") || text.startsWith("[")) && !separator.isEmpty();
        if (isNested) {
            var _ = parse(name, text);
        }
        return isNested ? text : TextNode.valueOf(text).toString();
    }

    /** Makes sure that it is one value, so that it cannot add further fields. */
    private static JsonNode parse(String name, String json) {
        try {
            return RequestBody.parseValue(json);
        } catch (JacksonException malformed) {
            throw new BadValue("The field " + name + " is not valid JSON: " + malformed.getOriginalMessage());
        }
    }

    private static String reasonOf(IOException failure) {
        if (!(failure instanceof JsonMappingException mapping)) {
            return String.valueOf(failure.getMessage());
        }
        String path = mapping.getPath().stream()
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName())
                .collect(Collectors.joining());
        String why = mapping instanceof ValueInstantiationException && mapping.getCause() != null
                ? "The constructor has refused it: " + mapping.getCause()
                : mapping.getOriginalMessage();
        return path.isEmpty() ? why : "Field " + path.substring(1) + ": " + why;
    }
}
