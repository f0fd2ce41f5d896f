package io.murmuration.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.function.Consumer;
import java.util.function.Function;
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

    @Override
    public Object read(JsonNode json) {
        Object value;
        try {
            value = parser.apply(json);
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException invalid) {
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
            throw new IOException("JSON has no number " + value + ".");
        } else {
            out.writeRawValue(text.apply(value));
        }
    }

    @Override
    public boolean isText() {
        return schema.path("type").asText().equals("string");
    }

    /** Text that is not JSON, or is padded, becomes a string, so that the error says what was expected. */
    @Override
    public JsonNode fromText(String text) {
        try {
            return text.strip().equals(text) ? Shape.super.fromText(text) : TextNode.valueOf(text);
        } catch (InvalidInput notJson) {
            return TextNode.valueOf(text);
        }
    }
}
