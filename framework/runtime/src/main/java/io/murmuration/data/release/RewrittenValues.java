package io.murmuration.data.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.ReleaseFacts;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds a stored value that a release reads without an error, but as another value, for example because its constructor
 * now rounds it. The next write would make that permanent. It compares only the fields and their scalars, because the
 * order of a set and the tags of collections can differ between two encodings of one value.
 */
final class RewrittenValues {
    private static final JsonFactory CBOR = Parsers.cbor();

    private RewrittenValues() {}

    /** Returns a stored field and value that the decoded one lacks, or null. A migration may change anything. */
    static @Nullable String lostFrom(Encoded stored, Object decoded, Codec codec) {
        Encoded again = ReleaseFacts.attempt(() -> codec.encode(decoded));
        if (again == null
                || stored.serializer() != CborSerializer.IDENTIFIER
                || again.serializer() != stored.serializer()
                || !again.manifest().equals(stored.manifest())
                || Arrays.equals(again.bytes(), stored.bytes())) {
            return null;
        }
        try {
            Map<String, Integer> kept = new HashMap<>();
            scalarsOf(again).forEach(scalar -> kept.merge(scalar, 1, Integer::sum));
            for (String scalar : scalarsOf(stored)) {
                if (kept.merge(scalar, -1, Integer::sum) < 0 && !hasFormerName(scalar, codec)) {
                    return scalar;
                }
            }
            return null;
        } catch (IOException customFormat) {
            return null;
        }
    }

    private static boolean hasFormerName(String scalar, Codec codec) {
        List<String> words = List.of(scalar.split(" = ", 2));
        return codec.otherNames().keySet().stream().map(StoredNames::simple).anyMatch(words::contains);
    }

    private static List<String> scalarsOf(Encoded value) throws IOException {
        List<String> scalars = new ArrayList<>();
        try (JsonParser parser = CBOR.createParser(value.bytes())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
                    scalars.add(fieldOf(parser.getParsingContext()) + textOf(parser, token));
                }
            }
        }
        return scalars;
    }

    private static String fieldOf(@Nullable JsonStreamContext context) {
        if (context == null) {
            return "";
        }
        return context.getCurrentName() == null ? fieldOf(context.getParent()) : context.getCurrentName() + " = ";
    }

    private static String textOf(JsonParser parser, JsonToken token) throws IOException {
        if (token == JsonToken.VALUE_EMBEDDED_OBJECT) {
            return new String(parser.getBinaryValue(), ISO_8859_1);
        }
        return token.isNumeric() && !parser.isNaN()
                ? parser.getDecimalValue().stripTrailingZeros().toString()
                : parser.getText();
    }
}
