package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Jackson's deserializer of a number, string, enum or time. It reports to {@link ConversionTracker} each token
 * that Jackson would convert to the declared type with a loss or a guess, and decodes escaped strings.
 */
final class ScalarReader extends DelegatingDeserializer {

    private static final long serialVersionUID = 1L;

    private static final Expectation TEXT = in -> in.hasToken(JsonToken.VALUE_STRING);
    private static final Expectation INTEGER = in -> in.hasToken(JsonToken.VALUE_NUMBER_INT);
    private static final Expectation NUMBER = in -> in.currentToken().isNumeric();
    /** A {@code java.sql.Date} in a component that is declared as a Date was written without a time. */
    private static final Expectation DATE = in -> TEXT.isMet(in)
            && (CborTags.current(in) == CborTags.TIMESTAMP
                    || in.getText().endsWith("+00:00")
                    || !in.getText().contains("T"));

    /** By name, so that the module java.sql is needed only where its class is used. */
    private static final String TIMESTAMP = "java.sql.Timestamp";

    private static final Map<Class<?>, Expectation> BY_TYPE = Map.ofEntries(
            Map.entry(String.class, TEXT),
            Map.entry(Character.class, TEXT),
            Map.entry(char[].class, TEXT),
            Map.entry(Long.class, INTEGER),
            Map.entry(Integer.class, INTEGER),
            Map.entry(Short.class, INTEGER),
            Map.entry(BigInteger.class, INTEGER),
            Map.entry(Byte.class, in -> INTEGER.isMet(in) && in.getLongValue() == (byte) in.getLongValue()),
            Map.entry(
                    Double.class,
                    in -> NUMBER.isMet(in) && fits(in, in.getNumberValue().doubleValue())),
            Map.entry(
                    Float.class,
                    in -> NUMBER.isMet(in) && fits(in, in.getNumberValue().floatValue())),
            Map.entry(BigDecimal.class, NUMBER),
            Map.entry(Boolean.class, in -> in.currentToken().isBoolean()),
            Map.entry(byte[].class, in -> in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT)),
            Map.entry(Date.class, DATE),
            Map.entry(AtomicLong.class, INTEGER),
            Map.entry(AtomicInteger.class, INTEGER),
            Map.entry(Instant.class, in -> TEXT.isMet(in) && in.getText().endsWith("Z")),
            Map.entry(LocalDate.class, in -> TEXT.isMet(in) && !in.getText().contains("T")),
            Map.entry(LocalTime.class, in -> TEXT.isMet(in) && !in.getText().contains("T")),
            Map.entry(LocalDateTime.class, in -> TEXT.isMet(in) && !in.getText().endsWith("Z")),
            Map.entry(
                    OffsetDateTime.class, in -> TEXT.isMet(in) && !in.getText().endsWith("]")),
            Map.entry(OptionalLong.class, INTEGER),
            Map.entry(OptionalInt.class, INTEGER),
            Map.entry(
                    OptionalDouble.class,
                    in -> NUMBER.isMet(in) && fits(in, in.getNumberValue().doubleValue())));

    private final Class<?> type;
    private final transient Expectation expectation;

    /** Tests whether the current token is the normal encoding of a type. */
    @FunctionalInterface
    private interface Expectation {
        boolean isMet(JsonParser in) throws IOException;
    }

    private ScalarReader(JsonDeserializer<?> standard, Class<?> type, Expectation expectation) {
        super(standard);
        this.type = type;
        this.expectation = expectation;
    }

    /** Whether this is the deserializer that Jackson or one of its modules has for a type that is checked. */
    static boolean covers(Class<?> type, JsonDeserializer<?> standard) {
        return (type.isPrimitive()
                        || BY_TYPE.containsKey(type)
                        || type.getName().equals(TIMESTAMP)
                        || type.getPackageName().equals("java.time"))
                && type != void.class
                && standard.getClass().getName().startsWith("com.fasterxml.jackson.");
    }

    /** Wraps the deserializer of a type that it {@link #covers}, an enum, or an array of primitives. */
    static ScalarReader of(Class<?> type, JsonDeserializer<?> standard) {
        Class<?> scalar = isArrayOfNumbers(type) ? type.getComponentType() : type;
        return new ScalarReader(
                standard,
                type,
                BY_TYPE.getOrDefault(
                        scalar.isPrimitive() ? ClassUtil.wrapperType(scalar) : scalar,
                        type.getName().equals(TIMESTAMP) ? DATE : TEXT));
    }

    private static boolean isArrayOfNumbers(Class<?> type) {
        return type.isArray() && type.getComponentType().isPrimitive() && type != byte[].class && type != char[].class;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
        return new ScalarReader(standard, type, expectation);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        if (isArrayOfNumbers(type)) {
            return super.deserialize(checkingElements(in, context), context);
        }
        check(in, context);
        if (in.hasToken(JsonToken.VALUE_STRING) && CborTags.current(in) == CborTags.ESCAPED_TEXT) {
            String text = EscapingGenerator.unescape(in.getText());
            if (type == String.class) {
                return text;
            }
            if (type == char[].class) {
                return text.toCharArray();
            }
            if (text.length() == 1 && (type == char.class || type == Character.class)) {
                return text.charAt(0);
            }
        }
        String stored = type != String.class && in.hasToken(JsonToken.VALUE_STRING) ? in.getText() : null;
        Object value = super.deserialize(in, context);
        if (stored != null && FloatText.isOfAnotherJdk(stored, value)) {
            ConversionTracker.equate(context, stored, value.toString());
        }
        return stored != null && value instanceof ZonedDateTime time ? StoredOffsets.restore(stored, time) : value;
    }

    private JsonParser checkingElements(JsonParser in, DeserializationContext context) {
        return new JsonParserDelegate(in) {
            @Override
            public @Nullable JsonToken nextToken() throws IOException {
                JsonToken token = super.nextToken();
                check(in, context);
                return token;
            }
        };
    }

    private void check(JsonParser in, DeserializationContext context) throws IOException {
        JsonToken token = in.currentToken();
        boolean value = token != null
                && token != JsonToken.VALUE_NULL
                && (token.isScalarValue() || token == JsonToken.START_ARRAY);
        if (value && (!expectation.isMet(in) || isGuessed(in))) {
            String found = token == JsonToken.VALUE_EMBEDDED_OBJECT
                    ? "bytes"
                    : token == JsonToken.START_ARRAY
                            ? "a list"
                            : Difference.describe(
                                    token.isNumeric()
                                            ? in.getNumberValue()
                                            : token.isBoolean() ? in.getBooleanValue() : in.getText());
            ConversionTracker.report(in, context, found, "the type " + type.getSimpleName());
        }
    }

    /** Jackson trims a text, reads an empty one as null, and takes digits for the position of an enum constant. */
    private boolean isGuessed(JsonParser in) throws IOException {
        if (type == String.class || type == char[].class || !in.hasToken(JsonToken.VALUE_STRING)) {
            return false;
        }
        String text = in.getText();
        if (text.isEmpty() || type == char.class || type == Character.class) {
            return text.isEmpty();
        }
        return text.trim().length() < text.length() || (type.isEnum() && Character.isDigit(text.charAt(0)));
    }

    /** Whether the stored number is exactly this floating-point number. */
    private static boolean fits(JsonParser in, double converted) throws IOException {
        Number stored = in.getNumberValue();
        if (stored instanceof Double || stored instanceof Float) {
            return Double.compare(stored.doubleValue(), converted) == 0;
        }
        return Double.isFinite(converted)
                && new BigDecimal(stored.toString()).compareTo(new BigDecimal(converted)) == 0;
    }
}
