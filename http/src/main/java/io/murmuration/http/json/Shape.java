package io.murmuration.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of one declared type. The declaration alone decides which classes are instantiated. Thread-safe once
 * {@link Shapes} has returned it.
 */
public sealed interface Shape permits Scalar, OptionalShape, ListShape, MapShape, RecordShape, FamilyShape {
    /** Reads a value, or throws {@link InvalidInput}. */
    @Nullable
    Object read(JsonNode json);

    /** Writes a value, or throws an IOException if JSON cannot express it. */
    void write(Object value, JsonGenerator out) throws IOException;

    /** Passes on each record in a value that {@link #read} has returned, outer ones first. */
    void forEachRecord(Object value, Consumer<Object> action);

    /** The JSON that a query parameter or a map's key stands for. */
    default JsonNode fromText(String text) {
        return StrictJson.parse(text);
    }

    default void writeNullable(@Nullable Object value, JsonGenerator out) throws IOException {
        if (value == null) {
            out.writeNull();
        } else {
            write(value, out);
        }
    }
}
