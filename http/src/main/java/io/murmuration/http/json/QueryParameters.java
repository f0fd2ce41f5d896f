package io.murmuration.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a URL, as the fields of a record. A scalar is written without quotes, a list of scalars as a
 * repeated parameter, and anything else as JSON. Not thread-safe.
 */
public final class QueryParameters {
    private final Map<String, List<String>> values = new LinkedHashMap<>();

    /** Pekko HTTP's own parser would replace malformed UTF-8 instead of refusing it. */
    public QueryParameters(String rawQuery) {
        for (String pair : rawQuery.isEmpty() ? new String[0] : rawQuery.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (!pair.isEmpty()) {
                String name = decode(equals < 0 ? pair : pair.substring(0, equals));
                // Axios, jQuery and Rails mark a repeated parameter with brackets.
                values.computeIfAbsent(
                                name.endsWith("[]") ? name.substring(0, name.length() - 2) : name,
                                absent -> new ArrayList<>())
                        .add(equals < 0 ? "" : decode(pair.substring(equals + 1)));
            }
        }
    }

    static String decode(String raw) {
        try {
            return StrictJson.decode(
                    StandardCharsets.ISO_8859_1.encode(URLDecoder.decode(raw, StandardCharsets.ISO_8859_1)));
        } catch (IllegalArgumentException malformed) {
            throw new InvalidInput("has a URL in which a % is not followed by two hexadecimal digits.");
        }
    }

    /** Removes a parameter that is not a field, and returns its number. */
    public OptionalInt takeNumber(String name, int max) {
        List<String> given = values.remove(name);
        if (given == null) {
            return OptionalInt.empty();
        }
        if (given.size() != 1 || !given.get(0).matches("[0-9]{1,9}") || Integer.parseInt(given.get(0)) > max) {
            throw new InvalidInput("has " + name + "=" + InvalidInput.shorten(String.join(",", given))
                    + " in its URL. Give one whole number from 0 to " + max + ".");
        }
        return OptionalInt.of(Integer.parseInt(given.get(0)));
    }

    /** Removes a parameter, and returns its values with commas between them. */
    public Optional<String> takeText(String name) {
        return Optional.ofNullable(values.remove(name)).map(given -> String.join(",", given));
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    public void requireNone(String method) {
        if (!values.isEmpty()) {
            throw new InvalidInput("has the unknown parameter "
                    + InvalidInput.shorten(values.keySet().iterator().next())
                    + " in its URL. The fields of a " + method + " belong in its JSON body.");
        }
    }

    /** {@code segments} are those of the path's variables. */
    public Object read(RecordShape record, Map<String, String> segments) {
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        values.forEach((name, texts) -> {
            RecordShape.Component component = record.component(name);
            try {
                if (!isLeftBlank(component, texts)) {
                    fields.set(name, toJson(component.shape(), texts));
                }
            } catch (InvalidInput invalid) {
                throw invalid.inside(name);
            }
        });
        for (RecordShape.Component component : record.components()) {
            if (component.isRequired() && isRepeated(component.shape()) && !fields.has(component.name())) {
                fields.putArray(component.name());
            }
        }
        return PathValues.read(record, segments, fields);
    }

    /** A form sends the inputs that are left blank too. That means no value, unless the empty text is one. */
    private static boolean isLeftBlank(RecordShape.Component component, List<String> texts) {
        if (component.isRequired() || !texts.equals(List.of(""))) {
            return false;
        }
        try {
            component.shape().read(toJson(component.shape(), texts));
            return false;
        } catch (InvalidInput noValue) {
            return true;
        }
    }

    private static JsonNode toJson(Shape shape, List<String> texts) {
        Shape element = repeatedElement(shape);
        if (element != null) {
            ArrayNode array = JsonNodeFactory.instance.arrayNode();
            texts.forEach(text -> array.add(element.fromText(text)));
            return array;
        }
        if (texts.size() > 1) {
            throw new InvalidInput("occurs more than once.");
        }
        return shape.fromText(texts.get(0));
    }

    /** Whether a parameter of this shape occurs once for each element. */
    public static boolean isRepeated(Shape shape) {
        return repeatedElement(shape) != null;
    }

    /** Whether a parameter of this shape holds JSON. */
    public static boolean isJson(Shape shape) {
        return !(present(shape) instanceof Scalar) && !isRepeated(shape);
    }

    private static @Nullable Shape repeatedElement(Shape shape) {
        return present(shape) instanceof ListShape list && list.element() instanceof Scalar element ? element : null;
    }

    static Shape present(Shape shape) {
        return shape instanceof OptionalShape optional ? optional.content() : shape;
    }
}
