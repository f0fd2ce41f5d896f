package io.murmuration.tool.data;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.murmuration.codec.ValueJson;
import io.murmuration.codec.cbor.UnpairedSurrogates;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads one JSON object a line, and keeps each field's JSON exactly as it is written. Not thread-safe. */
final class JsonLines {
    private static final ObjectMapper TREES =
            new ObjectMapper(ValueJson.FACTORY.copy()).enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private final InputText in;
    private long number;

    JsonLines(InputText in) {
        this.in = in;
    }

    /** The number of the last line that was read. */
    long number() {
        return number;
    }

    /** Skips empty lines, and returns null after the last. */
    @Nullable
    Map<String, String> next() throws IOException {
        String line;
        do {
            number++;
            line = in.readLine();
        } while (line != null && line.isBlank());
        if (line == null) {
            return null;
        }
        Map<String, String> fields = fieldsOf(line);
        fields.forEach(in::requireWellFormed);
        return fields;
    }

    static Map<String, String> fieldsOf(String line) {
        Map<String, String> fields = new LinkedHashMap<>();
        IntUnaryOperator positions = UnpairedSurrogates.positionsIn(line);
        try (JsonParser json = ValueJson.FACTORY.createParser(line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new BadField("", "Each line must be one JSON object. Convert an array with: jq -c '.[]'");
            }
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                fields.put(name, valueIn(line, positions, json, json.nextToken()));
            }
            if (json.nextToken() != null) {
                throw new BadField("", "It has more content after its object.");
            }
        } catch (IOException malformed) {
            throw BadField.of(malformed, name -> name);
        }
        return fields;
    }

    /** Takes a valid array. */
    static List<String> elementsOf(String array) {
        List<String> elements = new ArrayList<>();
        IntUnaryOperator positions = UnpairedSurrogates.positionsIn(array);
        try (JsonParser json = ValueJson.FACTORY.createParser(array)) {
            json.nextToken();
            for (JsonToken token = json.nextToken(); token != JsonToken.END_ARRAY; token = json.nextToken()) {
                elements.add(valueIn(array, positions, json, token));
            }
        } catch (IOException malformed) {
            throw BadField.of(malformed, name -> name);
        }
        return elements;
    }

    private static String valueIn(String line, IntUnaryOperator positions, JsonParser json, JsonToken token)
            throws IOException {
        if (token.isScalarValue() && token != JsonToken.VALUE_STRING) {
            return json.getText();
        }
        // The parser has consumed only the opening bracket or quote.
        int start = positions.applyAsInt((int) json.currentLocation().getCharOffset()) - 1;
        json.skipChildren().finishToken();
        return line.substring(
                start, positions.applyAsInt((int) json.currentLocation().getCharOffset()));
    }

    static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    /** Takes a valid string. */
    static String unquoted(String json) {
        return json.contains("\\") ? tree("", json).asText() : json.substring(1, json.length() - 1);
    }

    /** Takes valid JSON, and rounds none of its numbers. */
    static JsonNode exactTree(byte[] json) throws IOException {
        return TREES.reader()
                .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                .readTree(json);
    }

    static JsonNode tree(String field, String json) {
        try {
            return TREES.readTree(json);
        } catch (JacksonException malformed) {
            throw new BadField(field, "It is not valid JSON: " + malformed.getOriginalMessage() + ".");
        }
    }
}
