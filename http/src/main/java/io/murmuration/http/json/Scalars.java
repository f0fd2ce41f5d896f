package io.murmuration.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.json.TimeInput;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The types whose JSON form is a string, a number or a boolean. */
final class Scalars {
    private static final String WHOLE = "^-?(0|[1-9][0-9]*)$";

    /** Without a comma, at which older validators of Go cut a pattern. */
    private static final String DECIMAL = "^-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9][0-9]?[0-9]?)?$";

    private static final Pattern UUID_FORMS =
            Pattern.compile("(?:urn:uuid:|\\{)?(\\p{XDigit}{8})-?(\\p{XDigit}{4})-?(\\p{XDigit}{4})-?(\\p{XDigit}{4})"
                    + "-?(\\p{XDigit}{12})}?");
    private static final Map<Class<?>, Scalar> BY_TYPE = new HashMap<>();

    static {
        add(
                new Scalar("true or false", schema("boolean"), Scalars::truth, Object::toString),
                boolean.class,
                Boolean.class);
        add(integer(Byte.MIN_VALUE, Byte.MAX_VALUE, n -> (byte) n), byte.class, Byte.class);
        add(integer(Short.MIN_VALUE, Short.MAX_VALUE, n -> (short) n), short.class, Short.class);
        add(integer(Integer.MIN_VALUE, Integer.MAX_VALUE, n -> n), int.class, Integer.class);
        add(floating("float", Float::valueOf), float.class, Float.class);
        add(floating("double", Double::valueOf), double.class, Double.class);
        add(quoted("a 64-bit integer", WHOLE, "10", "int64", Scalars::int64), long.class, Long.class);
        add(quoted("an integer", WHOLE, "10", null, NumberInput::whole), BigInteger.class);
        add(
                quoted(
                        "a decimal such as 9.95, with an exponent below 1000",
                        DECIMAL,
                        "9.95",
                        null,
                        NumberInput::decimal),
                BigDecimal.class);
        add(text("a string of valid Unicode", schema("string"), Scalars::unicode, Object::toString), String.class);
        add(
                text(
                        "a string of one character",
                        schema("string").put("minLength", 1).put("maxLength", 1),
                        in -> in.length() == 1 && unicode(in) != null ? in.charAt(0) : null,
                        Object::toString),
                char.class,
                Character.class);
        add(
                text(
                        "a string in Base64",
                        schema("string").put("contentEncoding", "base64"),
                        Scalars::base64,
                        bytes -> Base64.getEncoder().encodeToString((byte[]) bytes)),
                byte[].class);
        add(like("123e4567-e89b-42d3-a456-426614174000", "uuid", Scalars::uuid, null), UUID.class);
        add(like("https://example.com/a", "uri-reference", URI::create, null), URI.class);

        add(like("2030-01-31T12:00:00Z", "date-time", TimeInput::instant, null), Instant.class);
        add(
                like("2030-01-31T12:00:00+01:00", "date-time", TimeInput::withOffset, DateTimeFormatter.ISO_DATE_TIME),
                OffsetDateTime.class);
        add(
                like(
                        "2030-01-31T12:00:00+01:00[Europe/Paris]",
                        null,
                        TimeInput::zoned,
                        DateTimeFormatter.ISO_DATE_TIME),
                ZonedDateTime.class);
        add(like("2030-01-31T12:00:00", null, TimeInput::local, DateTimeFormatter.ISO_DATE_TIME), LocalDateTime.class);
        add(like("2030-01-31", "date", LocalDate::parse, null), LocalDate.class);
        add(like("12:00:00", null, LocalTime::parse, DateTimeFormatter.ISO_TIME), LocalTime.class);
        add(like("2030-01", null, YearMonth::parse, null), YearMonth.class);
        // Not the format "duration", which has neither signs nor fractions of a second.
        add(like("PT30S", null, Duration::parse, null), Duration.class);
        add(like("P1M", null, Period::parse, null), Period.class);
        add(like("Europe/Paris", null, ZoneId::of, null), ZoneId.class);
    }

    private Scalars() {}

    /** Null if the type is not a scalar. */
    static @Nullable Scalar of(Class<?> type) {
        return type.isEnum() ? constants(type) : BY_TYPE.get(type);
    }

    /** The schema of a map's keys, which are strings whatever their type. */
    static ObjectNode nameSchema(Scalar key) {
        ObjectNode name = schema("string").put("description", "Must be " + key.expected() + ".");
        return switch (key.schema().path("type").asText()) {
            case "boolean" -> name.put("pattern", "^(true|false)$");
            case "integer" -> name.put("pattern", WHOLE);
            case "number" -> name.put("pattern", DECIMAL);
            default -> key.schema().deepCopy();
        };
    }

    private static void add(Scalar scalar, Class<?>... types) {
        for (Class<?> type : types) {
            BY_TYPE.put(type, scalar);
        }
    }

    private static Scalar constants(Class<?> type) {
        Map<String, Object> byName = new LinkedHashMap<>();
        for (Object constant : type.getEnumConstants()) {
            byName.put(((Enum<?>) constant).name(), constant);
        }
        ObjectNode schema = schema("string");
        byName.keySet().forEach(schema.putArray("enum")::add);
        return text("one of the strings " + byName.keySet(), schema, byName::get, value -> ((Enum<?>) value).name());
    }

    private static Scalar integer(int min, int max, IntFunction<Object> narrow) {
        return new Scalar(
                "a whole number from " + min + " to " + max,
                schema("integer").put("format", "int32").put("minimum", min).put("maximum", max),
                in -> {
                    Long value = int64(in);
                    return value != null && value >= min && value <= max ? narrow.apply(value.intValue()) : null;
                },
                Object::toString);
    }

    private static Scalar floating(String format, Function<String, Number> parser) {
        return new Scalar(
                "a number within the range and precision of a " + format,
                schema("number").put("format", format),
                in -> NumberInput.floating(in, parser),
                Object::toString);
    }

    /** A number that is written as a string, because JavaScript would round it. */
    private static Scalar quoted(
            String expected,
            String regex,
            String example,
            @Nullable String format,
            Function<JsonNode, @Nullable Object> parse) {
        return new Scalar(expected, formatted(example, format).put("pattern", regex), parse, Object::toString);
    }

    /** {@code formatter} is for the types whose toString omits zero seconds. */
    private static Scalar like(
            String example,
            @Nullable String format,
            Function<String, @Nullable Object> parse,
            @Nullable DateTimeFormatter formatter) {
        return text(
                "a string such as \"" + example + "\"",
                formatted(example, format),
                parse,
                value -> formatter == null ? value.toString() : formatter.format((TemporalAccessor) value));
    }

    private static Scalar text(
            String expected,
            ObjectNode schema,
            Function<String, @Nullable Object> parse,
            Function<Object, String> text) {
        return new Scalar(expected, schema, in -> in.isTextual() ? parse.apply(in.textValue()) : null, text);
    }

    private static @Nullable String unicode(String text) {
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return null;
            }
            at += Character.charCount(point);
        }
        return text;
    }

    private static @Nullable Long int64(JsonNode json) {
        BigInteger whole = NumberInput.whole(json);
        return whole == null ? null : whole.longValueExact();
    }

    /** The strings are what Python, PHP and a checkbox put into a URL. */
    private static @Nullable Boolean truth(JsonNode json) {
        if (!json.isTextual()) {
            return json.isBoolean() ? json.booleanValue() : null;
        }
        return switch (json.textValue().toLowerCase(Locale.ROOT)) {
            case "true", "1", "on" -> Boolean.TRUE;
            case "false", "0", "off" -> Boolean.FALSE;
            default -> null;
        };
    }

    /** Accepts both alphabets, and line breaks. The JDK's decoder for MIME would skip any other character too. */
    private static byte[] base64(String text) {
        if (text.contains(" ")) {
            throw new InvalidInput("has a space, which Base64 does not use. In a URL, percent-encode each plus sign.");
        }
        return Base64.getDecoder()
                .decode(text.replace("\r", "")
                        .replace("\n", "")
                        .replace('-', '+')
                        .replace('_', '/'));
    }

    /** UUID.fromString also accepts shortened groups. */
    private static @Nullable UUID uuid(String text) {
        Matcher groups = UUID_FORMS.matcher(text);
        return groups.matches() ? UUID.fromString(groups.replaceFirst("$1-$2-$3-$4-$5")) : null;
    }

    private static ObjectNode formatted(String example, @Nullable String format) {
        ObjectNode schema = schema("string");
        schema.putArray("examples").add(example);
        return format == null ? schema : schema.put("format", format);
    }

    static ObjectNode schema(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }
}
