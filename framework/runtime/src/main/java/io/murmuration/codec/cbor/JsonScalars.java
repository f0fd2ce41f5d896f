package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.codec.json.TimeInput;
import java.io.IOException;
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
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces each {@link ScalarReader} by one for JSON from other programs. It accepts a number or a boolean in quotes,
 * and refuses what Jackson would round or guess. The application's own deserializers stay.
 */
public final class JsonScalars extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;
    private static final Map<Class<?>, Parser> PARSERS = new HashMap<>();

    private record Parser(String example, Function<String, Object> function) {}

    static {
        add(String.class, "a", text -> text);
        add(Long.class, "10", JsonScalars::int64);
        add(OptionalLong.class, "10", text -> OptionalLong.of(int64(text)));
        add(Integer.class, "10", JsonScalars::int32);
        add(OptionalInt.class, "10", text -> OptionalInt.of(int32(text)));
        add(Short.class, "10", text -> (short) CellText.whole(text, Short.MIN_VALUE, Short.MAX_VALUE));
        add(Byte.class, "10", text -> (byte) CellText.whole(text, Byte.MIN_VALUE, Byte.MAX_VALUE));
        add(BigInteger.class, "10", CellText::whole);
        add(BigDecimal.class, "9.95", CellText::decimal);
        add(Double.class, "9.95", text -> CellText.floating(text, Double::valueOf));
        add(Float.class, "9.95", text -> CellText.floating(text, Float::valueOf));
        add(
                OptionalDouble.class,
                "9.95",
                text -> OptionalDouble.of(
                        CellText.floating(text, Double::valueOf).doubleValue()));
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

    private JsonScalars() {}

    private static void add(Class<?> type, String example, Function<String, Object> function) {
        PARSERS.put(type, new Parser(example, function));
    }

    private static long int64(String text) {
        return CellText.whole(text, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    private static int int32(String text) {
        return (int) CellText.whole(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** Must be registered before {@link TaggedEncodingModule}. */
    public static SimpleModule module() {
        return new SimpleModule("murmuration-json").setDeserializerModifier(new JsonScalars());
    }

    private static JsonDeserializer<?> replaced(Class<?> type, JsonDeserializer<?> standard) {
        if (!(standard instanceof ScalarReader)) {
            return standard;
        }
        if (type.getName().equals(TaggedValues.TIMESTAMP)) {
            return new TimestampReader(standard.getDelegatee());
        }
        Class<?> boxed = type.isPrimitive() ? ClassUtil.wrapperType(type) : type;
        return PARSERS.containsKey(boxed) ? new TextReader(standard.getDelegatee(), boxed) : standard.getDelegatee();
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

    /** Jackson would keep only the milliseconds. It still reads the other forms, and those of a {@code @JsonFormat}. */
    private static final class TimestampReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        TimestampReader(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new TimestampReader(standard);
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
                throws JsonMappingException {
            JsonDeserializer<?> own = super.createContextual(context, property);
            JsonFormat.Value format = findFormatOverrides(context, property, handledType());
            return format != null && (format.hasPattern() || format.hasTimeZone()) ? own.getDelegatee() : own;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            try {
                Optional<Instant> exact = TimeInput.assumingUtc(in.getText().strip());
                return exact.isPresent() ? TaggedValues.Timestamps.of(exact.get()) : super.deserialize(in, context);
            } catch (BadValue | DateTimeException invalid) {
                throw JsonMappingException.from(
                        in, "It " + (invalid instanceof BadValue ? invalid.getMessage() : "is not a valid time."));
            }
        }
    }

    private static final class TextReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;
        private static final int QUOTED_MAX = 60;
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
            if (!in.currentToken().isScalarValue()) {
                throw JsonMappingException.from(in, "It must be a single value, not a list or an object.");
            }
            Parser parser = Objects.requireNonNull(PARSERS.get(type));
            String text = in.getText();
            try {
                boolean isTime = type.getPackageName().equals(Instant.class.getPackageName());
                return parser.function()
                        .apply(
                                type == String.class
                                        ? text
                                        : isTime ? CellText.withIsoDate(text.strip()) : text.strip());
            } catch (BadValue | IllegalArgumentException | DateTimeException invalid) {
                String problem = invalid instanceof BadValue
                        ? invalid.getMessage()
                        : "is not valid. Write it like " + parser.example() + ".";
                throw JsonMappingException.from(
                        in,
                        "\"" + (text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "..." : text) + "\" "
                                + problem);
            }
        }
    }
}
