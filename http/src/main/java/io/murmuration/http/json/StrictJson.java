package io.murmuration.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import io.murmuration.codec.cbor.Parsers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses exactly one JSON value in UTF-8, without duplicate names and within fixed limits, and writes JSON. */
public final class StrictJson {
    static final int DEPTH_MAX = 64;

    /** Bounds the cost of parsing a number, which grows with the square of its length. */
    static final int NUMBER_LENGTH_MAX = 1000;

    static final String UNDERFLOW = "is too close to zero for a double.";

    private static final short GZIP_MAGIC = 0x1F8B;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private static final ObjectMapper MAPPER = new ObjectMapper(Parsers.json(StreamReadConstraints.builder()
            .maxNestingDepth(DEPTH_MAX)
            .maxNumberLength(NUMBER_LENGTH_MAX)
            .maxNameLength(Integer.MAX_VALUE)
            .build()));

    private static final ObjectReader TREES = MAPPER.readerFor(JsonNode.class)
            .with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    private StrictJson() {}

    /** Decodes UTF-8. Jackson would also accept UTF-16 and overlong sequences. */
    static String decode(ByteBuffer bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException malformed) {
            throw new InvalidInput("is not valid UTF-8.");
        }
    }

    /** Parses a request's body. An empty one stands for an object without fields. */
    public static JsonNode parse(ByteBuffer body) {
        if (body.remaining() >= Short.BYTES && body.getShort(body.position()) == GZIP_MAGIC) {
            throw new InvalidInput("is compressed with gzip. Send its body uncompressed.");
        }
        String text = decode(body);
        return text.isEmpty()
                ? MAPPER.createObjectNode()
                : parse(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text);
    }

    static JsonNode parse(String text) {
        try (JsonParser parser = new ExactNumbers(MAPPER.createParser(text))) {
            return parseOne(parser);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static JsonNode parseOne(JsonParser parser) throws IOException {
        try {
            if (parser.nextToken() == null) {
                throw new InvalidInput("is blank; it must be a JSON value.");
            }
            JsonNode value = TREES.readTree(parser);
            if (parser.nextToken() != null) {
                throw new InvalidInput("has more content after its JSON value.");
            }
            return value;
        } catch (StreamConstraintsException exceeded) {
            throw new InvalidInput("is nested more than " + DEPTH_MAX + " levels deep, or has a number of more than "
                    + NUMBER_LENGTH_MAX + " digits.");
        } catch (MismatchedInputException duplicate) {
            throw new InvalidInput(pointerOf(parser), "occurs more than once.");
        } catch (JsonProcessingException malformed) {
            JsonLocation at = parser.currentLocation();
            throw new InvalidInput(
                    "is not valid JSON, near line " + at.getLineNr() + ", column " + at.getColumnNr() + ".");
        }
    }

    private static String pointerOf(JsonParser parser) {
        return InvalidInput.shorten(parser.getParsingContext().pathAsPointer().toString());
    }

    /** Gives the tree a decimal where one can hold the number, and never a zero for a number that is not. */
    private static final class ExactNumbers extends JsonParserDelegate {
        private static final Pattern ZERO = Pattern.compile("[-0.]+([eE].*)?");

        ExactNumbers(JsonParser parser) {
            super(parser);
        }

        @Override
        public NumberTypeFP getNumberTypeFP() throws IOException {
            String text = getText();
            boolean negativeZero = text.startsWith("-") && ZERO.matcher(text).matches();
            return !negativeZero && NumberInput.DECIMAL.matcher(text).matches()
                    ? NumberTypeFP.BIG_DECIMAL
                    : NumberTypeFP.DOUBLE64;
        }

        @Override
        public double getDoubleValue() throws IOException {
            double value = super.getDoubleValue();
            if (value == 0 && !ZERO.matcher(getText()).matches()) {
                throw new InvalidInput(pointerOf(this), UNDERFLOW);
            }
            return value;
        }
    }

    /** Writes a value on one line, or throws an IOException if JSON cannot express it. */
    public static byte[] write(Shape shape, @Nullable Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = MAPPER.getFactory().createGenerator(bytes)) {
            shape.writeNullable(value, out);
        }
        return bytes.toByteArray();
    }
}
