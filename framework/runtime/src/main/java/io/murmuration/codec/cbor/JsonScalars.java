package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.codec.json.TimeInput;
import java.io.IOException;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces each {@link ScalarReader} by one for JSON from other programs. It accepts a number or a boolean in quotes,
 * and refuses what Jackson would round or guess. The application's own deserializers stay.
 */
public final class JsonScalars extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;
    private static final Map<Class<?>, Parser> PARSERS = new HashMap<>();
    private static final Set<Class<?>> NARROW_KEYS = Set.of(Byte.class, Float.class, Double.class);
    private static final int QUOTED_MAX = 60;

    private final ObjectMapper plain;
    private final boolean datesAreNumbers;
    private final boolean dateKeysAreNumbers;

    private record Parser(String example, Function<String, Object> function) {}

    static {
        add(String.class, "a", text -> text);
        add(Character.class, "a", JsonScalars::letter);
        add(Long.class, "10", JsonScalars::int64);
        add(OptionalLong.class, "10", text -> OptionalLong.of(int64(text)));
        add(Integer.class, "10", JsonScalars::int32);
        add(OptionalInt.class, "10", text -> OptionalInt.of(int32(text)));
        add(Short.class, "10", text -> (short) CellText.whole(text, Short.MIN_VALUE, Short.MAX_VALUE));
        add(Byte.class, "10", text -> (byte) CellText.whole(text, Byte.MIN_VALUE, Byte.MAX_VALUE));
        add(BigInteger.class, "10", CellText::whole);
        add(BigDecimal.class, "9.95", CellText::decimal);
        add(Double.class, "9.95", text -> exactly(text, Double::valueOf));
        add(Float.class, "9.95", text -> exactly(text, Float::valueOf));
        add(
                OptionalDouble.class,
                "9.95",
                text -> OptionalDouble.of(exactly(text, Double::valueOf).doubleValue()));
        add(Boolean.class, "true", CellText::truth);
        add(byte[].class, "AQI= or \\x0102", CellText::bytes);
        add(Instant.class, "2030-01-31T12:00:00Z", TimeInput::instant);
        add(OffsetDateTime.class, "2030-01-31T12:00:00+01:00", TimeInput::withOffset);
        add(ZonedDateTime.class, "2030-01-31T12:00:00+01:00[Europe/Paris]", TimeInput::zoned);
        add(LocalDateTime.class, "2030-01-31T12:00:00", TimeInput::local);
        add(LocalDate.class, "2030-01-31", LocalDate::parse);
        add(LocalTime.class, "12:00:00", LocalTime::parse);
        add(Duration.class, "PT30S", Duration::parse);
    }

    private JsonScalars(ObjectMapper plain) {
        SerializationConfig writing = plain.getSerializationConfig();
        this.plain = plain;
        this.datesAreNumbers = writing.isEnabled(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
        this.dateKeysAreNumbers = writing.isEnabled(SerializationFeature.WRITE_DATE_KEYS_AS_TIMESTAMPS);
    }

    private static void add(Class<?> type, String example, Function<String, Object> function) {
        PARSERS.put(type, new Parser(example, function));
    }

    private static long int64(String text) {
        return CellText.whole(text, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    private static int int32(String text) {
        return (int) CellText.whole(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private static Number exactly(String text, Function<String, Number> parser) {
        Number nearest = CellText.floating(text, parser);
        if (Double.isFinite(nearest.doubleValue()) && CellText.isRounded(CellText.decimal(text), nearest)) {
            throw new BadValue("has more digits than its type keeps. Round it, as to " + nearest + ".");
        }
        return nearest;
    }

    private static char letter(String text) {
        if (text.length() != 1) {
            throw new BadValue("is not one character.");
        }
        return text.charAt(0);
    }

    /** Must be registered before {@link TaggedEncodingModule}. {@code plain} writes the values. */
    public static SimpleModule module(ObjectMapper plain) {
        return new SimpleModule("murmuration-json").setDeserializerModifier(new JsonScalars(plain));
    }

    private static boolean isTime(Class<?> type) {
        return type.getPackageName().equals(Instant.class.getPackageName());
    }

    private static Class<?> boxed(Class<?> type) {
        return type.isPrimitive() ? ClassUtil.wrapperType(type) : type;
    }

    private JsonDeserializer<?> replaced(Class<?> type, JsonDeserializer<?> found) {
        JsonDeserializer<?> standard = found instanceof ScalarReader ? found.getDelegatee() : found;
        JsonDeserializer<?> innermost = standard instanceof DelegatingDeserializer ? standard.getDelegatee() : standard;
        if (found instanceof ScalarReader && PARSERS.containsKey(boxed(type))) {
            TextReader text = new TextReader(standard, boxed(type));
            return isTime(type) ? new OwnTimeFormat(text, plain) : text;
        } else if (found instanceof ScalarReader && type.isArray() && type != char[].class) {
            return new ArrayReader(standard, type.getComponentType());
        }
        boolean isScalar = InstanceFields.isJdk(type)
                && type != Void.class
                && innermost instanceof StdScalarDeserializer
                && TaggedValues.isJacksons(innermost);
        return found instanceof ScalarReader || isScalar ? new GuessCheck(standard, type, datesAreNumbers) : found;
    }

    /** Jackson would round a numeric key, wrap it around, guess a date, or read an empty one as null. */
    @Override
    public KeyDeserializer modifyKeyDeserializer(
            DeserializationConfig config, JavaType type, KeyDeserializer standard) {
        Class<?> raw = type.getRawClass();
        if (!InstanceFields.isJdk(raw) || raw == String.class || raw == Object.class) {
            return standard;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) throws IOException {
                Object key = standard instanceof NumericKeyReader && NARROW_KEYS.contains(raw)
                        ? parse(raw, text, context.getParser())
                        : standard.deserializeKey(text, context);
                if (key == null) {
                    throw refusal(context.getParser(), text, "is not a valid key.");
                } else if (TaggedValues.isJacksons(standard)) {
                    GuessCheck.checkKey(key, text, dateKeysAreNumbers, context);
                }
                return key;
            }
        };
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription description, JsonDeserializer<?> standard) {
        return replaced(description.getBeanClass(), standard);
    }

    @Override
    public JsonDeserializer<?> modifyReferenceDeserializer(
            DeserializationConfig config,
            ReferenceType type,
            BeanDescription description,
            JsonDeserializer<?> standard) {
        return replaced(type.getRawClass(), standard);
    }

    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, BeanDescription description, JsonDeserializer<?> standard) {
        return replaced(type.getRawClass(), standard);
    }

    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config, ArrayType type, BeanDescription description, JsonDeserializer<?> standard) {
        return replaced(type.getRawClass(), standard);
    }

    static JsonMappingException refusal(JsonParser in, String text, @Nullable String problem) {
        return JsonMappingException.from(
                in,
                "\"" + (text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "..." : text) + "\" " + problem);
    }

    private static Object parse(Class<?> type, String text, JsonParser in) throws JsonMappingException {
        Parser parser = Objects.requireNonNull(PARSERS.get(type));
        try {
            boolean isText = type == String.class || type == Character.class;
            return parser.function()
                    .apply(isText ? text : isTime(type) ? CellText.withIsoDate(text.strip()) : text.strip());
        } catch (BadValue invalid) {
            throw refusal(in, text, invalid.getMessage());
        } catch (IllegalArgumentException | DateTimeException invalid) {
            throw refusal(in, text, "is not valid. Write it like " + parser.example() + ".");
        }
    }

    /** The result of a migration arrives as CBOR, which has bytes and escaped strings. */
    private static Object read(Class<?> type, JsonParser in) throws IOException {
        if (in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT)) {
            if (type == byte[].class) {
                return in.getBinaryValue();
            }
            throw JsonMappingException.from(in, "It must not be bytes.");
        } else if (!in.currentToken().isScalarValue()) {
            throw JsonMappingException.from(in, "It must be a single value, not a list or an object.");
        }
        boolean escaped = CborTags.current(in) == CborTags.ESCAPED_TEXT;
        return parse(type, escaped ? EscapingGenerator.unescape(in.getText()) : in.getText(), in);
    }

    private static final class TextReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;
        private final Class<?> type;

        TextReader(JsonDeserializer<?> standard, Class<?> type) {
            super(standard);
            this.type = type;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new TextReader(standard, type);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return read(type, in);
        }
    }

    /** Reads the elements of an array of primitives like single values. */
    private static final class ArrayReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;
        private final Class<?> element;

        ArrayReader(JsonDeserializer<?> standard, Class<?> element) {
            super(standard);
            this.element = element;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new ArrayReader(standard, element);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.isExpectedStartArrayToken()) {
                return GuessCheck.present(super.deserialize(in, context), in);
            }
            List<Object> values = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                values.add(read(boxed(element), in));
            }
            Object array = Array.newInstance(element, values.size());
            for (int at = 0; at < values.size(); at++) {
                Array.set(array, at, values.get(at));
            }
            return array;
        }
    }
}
