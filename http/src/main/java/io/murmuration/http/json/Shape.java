package io.murmuration.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of one declared type. The declaration alone decides which classes are instantiated, and a value is
 * never converted from another JSON type. Thread-safe once {@link Shapes} has returned it.
 */
public sealed interface Shape permits Scalar, OptionalShape, ListShape, MapShape, RecordShape, FamilyShape {
    /** Reads a value, or throws {@link InvalidInput}. */
    @Nullable
    Object read(JsonNode json);

    /** Writes a value, or throws an IOException if JSON cannot express it. */
    void write(Object value, JsonGenerator out) throws IOException;

    /** Passes on each record in a value that {@link #read} has returned, outer ones first. */
    void forEachRecord(Object value, Consumer<Object> action);

    /** Whether the JSON form is a string, which a URL or a map's key holds without quotes. */
    default boolean isText() {
        return false;
    }

    /** The JSON that a query parameter or a map's key stands for. */
    default JsonNode fromText(String text) {
        return isText() ? TextNode.valueOf(text) : StrictJson.parse(text);
    }

    default void writeNullable(@Nullable Object value, JsonGenerator out) throws IOException {
        if (value == null) {
            out.writeNull();
        } else {
            write(value, out);
        }
    }
}
