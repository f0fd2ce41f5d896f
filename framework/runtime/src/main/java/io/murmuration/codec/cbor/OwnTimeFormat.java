package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a time from JSON in the pattern or shape that {@code @JsonFormat} gives its field, if it is exactly what the
 * field would be written as. Any other input is left to the reader of ISO 8601.
 */
final class OwnTimeFormat extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final ObjectMapper plain;

    /** Null until the field is known. */
    private final transient @Nullable BeanProperty field;

    /** The delegatee of {@code iso} must be Jackson's deserializer. */
    OwnTimeFormat(JsonDeserializer<?> iso, ObjectMapper plain) {
        this(iso, plain, null);
    }

    private OwnTimeFormat(JsonDeserializer<?> iso, ObjectMapper plain, @Nullable BeanProperty field) {
        super(iso);
        this.plain = plain;
        this.field = field;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> iso) {
        return new OwnTimeFormat(iso, plain, field);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
            throws JsonMappingException {
        JsonDeserializer<?> iso = super.createContextual(context, property).getDelegatee();
        JsonFormat.Value format = findFormatOverrides(context, property, handledType());
        return format != null
                        && (format.hasPattern()
                                || format.getShape().isNumeric()
                                || format.getShape() == JsonFormat.Shape.ARRAY)
                ? new OwnTimeFormat(iso, plain, property)
                : iso;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        TokenBuffer given = context.bufferAsCopyOfValue(in);
        Object own = inOwnFormat(given, context);
        if (own != null) {
            return own;
        }
        try (JsonParser again = given.asParser(in)) {
            again.nextToken();
            return super.deserialize(again, context);
        }
    }

    private @Nullable Object inOwnFormat(TokenBuffer given, DeserializationContext context) throws IOException {
        try (JsonParser in = given.asParserOnFirstToken();
                TokenBuffer written = new TokenBuffer(plain, false)) {
            Object time = _delegatee.getDelegatee().deserialize(in, context);
            if (time == null) {
                return null;
            }
            SerializerProvider provider = plain.getSerializerProviderInstance();
            provider.findValueSerializer(handledType(), field).serialize(time, written, provider);
            return textsOf(written).equals(textsOf(given)) ? time : null;
        } catch (JsonMappingException | DateTimeException | ArithmeticException inAnotherFormat) {
            return null;
        }
    }

    private static List<String> textsOf(TokenBuffer tokens) throws IOException {
        List<String> texts = new ArrayList<>();
        try (JsonParser in = tokens.asParser()) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                texts.add(
                        token.isNumeric()
                                ? in.getDecimalValue().stripTrailingZeros().toString()
                                : in.getText());
            }
        }
        return texts;
    }
}
