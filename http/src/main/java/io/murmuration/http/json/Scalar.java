package io.murmuration.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.murmuration.codec.json.BadValue;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A string, number or boolean. {@link Scalars} has them all.
 *
 * @param expected describes the valid values to a caller
 * @param parser returns null, or throws, for a value that is not valid
 */
record Scalar(
        String expected, ObjectNode schema, Function<JsonNode, @Nullable Object> parser, Function<Object, String> text)
        implements Shape {
    private static final Pattern JSON_NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

    @Override
    public Object read(JsonNode json) {
        Object value;
        try {
            value = parser.apply(json);
        } catch (BadValue invalid) {
            throw new InvalidInput(String.valueOf(invalid.getMessage()));
        } catch (DateTimeException invalid) {
            if (invalid.getCause() instanceof DateTimeException cause) {
                throw new InvalidInput("is not a valid date or time: "
                        + InvalidInput.shorten(String.valueOf(cause.getMessage())) + ".");
            }
            value = null;
        } catch (IllegalArgumentException | ArithmeticException invalid) {
            value = null;
        }
        if (value == null) {
            throw InvalidInput.expected(expected, json);
        }
        return value;
    }

    @Override
    public void forEachRecord(Object value, Consumer<Object> action) {}

    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
        if (isText()) {
            out.writeString(text.apply(value));
        } else if (value instanceof Number number && !Double.isFinite(number.doubleValue())) {
            if (!(out instanceof FeedJson.Lenient)) {
                throw new IOException("JSON has no number " + value + ".");
            }
            out.writeString(text.apply(value));
        } else {
            out.writeRawValue(text.apply(value));
        }
    }

    boolean isText() {
        return schema.path("type").asText().equals("string");
    }

    @Override
    public JsonNode fromText(String text) {
        if (schema.path("type").asText().equals("number")
                && JSON_NUMBER.matcher(text).matches()) {
            return StrictJson.parse(text);
        }
        return !isText() && text.equals("null") ? NullNode.getInstance() : TextNode.valueOf(text);
    }
}
