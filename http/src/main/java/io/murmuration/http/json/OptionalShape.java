package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An Optional, OptionalInt, OptionalLong or OptionalDouble: its content, or null. */
record OptionalShape(Class<?> type, ResolvedType contentType, Shape content) implements Shape {
    @Override
    public Object read(JsonNode json) {
        Object value = json.isNull() ? null : content.read(json);
        if (type == OptionalInt.class) {
            return value == null ? OptionalInt.empty() : OptionalInt.of((Integer) value);
        } else if (type == OptionalLong.class) {
            return value == null ? OptionalLong.empty() : OptionalLong.of((Long) value);
        } else if (type == OptionalDouble.class) {
            return value == null ? OptionalDouble.empty() : OptionalDouble.of((Double) value);
        }
        return Optional.ofNullable(value);
    }

    @Override
    public void forEachRecord(Object value, Consumer<Object> action) {
        Object present = contentOf(value);
        if (present != null) {
            content.forEachRecord(present, action);
        }
    }

    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
        content.writeNullable(contentOf(value), out);
    }

    @Override
    public JsonNode fromText(String text) {
        return content.fromText(text);
    }

    static @Nullable Object contentOf(Object value) {
        if (value instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        } else if (value instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        } else if (value instanceof OptionalDouble number) {
            return number.isPresent() ? number.getAsDouble() : null;
        }
        return ((Optional<?>) value).orElse(null);
    }
}
