package io.murmuration.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/** Reads a record that has some of its components in a URL's path. */
public final class PathValues {
    /** Pekko HTTP has already put this in place of malformed UTF-8, so different keys would become one. */
    private static final char REPLACEMENT = '\uFFFD';

    private PathValues() {}

    /** The names of the components that fit into a segment. */
    public static List<String> candidates(RecordShape record) {
        return record.components().stream()
                .filter(each -> QueryParameters.present(each.shape()) instanceof Scalar)
                .map(RecordShape.Component::name)
                .toList();
    }

    /** Adds the percent-encoded segments to the fields from the body or the parameters, and reads them all. */
    public static Object read(RecordShape record, Map<String, String> segments, JsonNode others) {
        if (!segments.isEmpty() && others instanceof ObjectNode fields) {
            segments.forEach((name, segment) -> {
                try {
                    if (fields.replace(name, toJson(record.component(name).shape(), segment)) != null) {
                        throw new InvalidInput("is already in the path. Remove it from the body or the parameters.");
                    }
                } catch (InvalidInput invalid) {
                    throw invalid.inside(name);
                }
            });
        }
        return record.read(others);
    }

    private static JsonNode toJson(Shape shape, String segment) {
        // A plus stands for a space only in a query.
        String text = QueryParameters.decode(segment.replace("+", "%2B"));
        if (text.indexOf(REPLACEMENT) >= 0) {
            throw new InvalidInput("is not valid UTF-8, or has the replacement character U+FFFD.");
        }
        JsonNode json = shape.fromText(text);
        if (json.isNull()) {
            throw new InvalidInput("cannot be null in a path.");
        }
        return json;
    }
}
