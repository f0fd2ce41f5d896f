package io.murmuration.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The SQL types of single values. Each turns a stored value into the text from which DuckDB reads it exactly. */
enum Scalar {
    VARCHAR(
            "String",
            "char",
            "Character",
            "char[]",
            "Currency",
            "URI",
            "URL",
            "Locale",
            "ZoneId",
            "ZoneOffset",
            "Period",
            "Path",
            "YearMonth"),
    BOOLEAN("boolean", "Boolean"),
    BIGINT("long", "Long", "int", "Integer", "short", "Short", "byte", "Byte"),
    DOUBLE("double", "Double"),
    FLOAT("float", "Float"),
    DECIMAL("BigDecimal", "BigInteger"),
    UUID("UUID"),
    DATE("LocalDate"),
    TIME("LocalTime"),
    TIMESTAMP("LocalDateTime"),
    TIMESTAMPTZ("Instant", "OffsetDateTime", "ZonedDateTime"),
    INTERVAL("Duration");

    private static final int YEAR_MAX = 9999;
    private static final long EXACT_IN_DOUBLE = 1L << 53;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> classes;

    Scalar(String... classes) {
        this.classes = List.of(classes);
    }

    /** The type for a Java class, by its simple name, or null. Bytes are text, in Base64. */
    static @Nullable Scalar named(String name) {
        return name.equals("byte[]")
                ? VARCHAR
                : Stream.of(values())
                        .filter(each -> each.classes.contains(name))
                        .findAny()
                        .orElse(null);
    }

    /** Returns null if this type cannot hold the value. A time may have more digits than it keeps. */
    @Nullable
    String textOf(JsonNode value) {
        try {
            return switch (this) {
                case VARCHAR -> value.isTextual() ? value.asText() : null;
                case BOOLEAN -> value.isBoolean() ? value.asText() : null;
                case BIGINT -> value.isIntegralNumber() && value.canConvertToLong() ? value.asText() : null;
                case DOUBLE, FLOAT -> floating(value);
                case DECIMAL -> new BigDecimal(value.asText()).toString();
                case UUID -> java.util.UUID.fromString(value.asText()).toString();
                case DATE -> inRange(LocalDate.parse(value.asText()).getYear(), value.asText());
                case TIME -> LocalTime.parse(value.asText()).format(DateTimeFormatter.ISO_LOCAL_TIME);
                case TIMESTAMP -> {
                    LocalDateTime time = LocalDateTime.parse(value.asText());
                    yield inRange(time.getYear(), time.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME));
                }
                case TIMESTAMPTZ -> instant(value.asText());
                case INTERVAL -> micros(Duration.parse(value.asText()));
            };
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException other) {
            return null;
        }
    }

    /** A field may have been widened since its value was written. */
    private @Nullable String floating(JsonNode value) {
        if (value.isFloat()) {
            return this == FLOAT ? value.asText() : Double.toString(value.floatValue());
        }
        if (value.isTextual()) {
            // That is how an application's own serializer reaches the tool.
            String read = this == FLOAT
                    ? Float.valueOf(value.asText()).toString()
                    : Double.valueOf(value.asText()).toString();
            return read.equals(value.asText()) || new BigDecimal(read).compareTo(new BigDecimal(value.asText())) == 0
                    ? read
                    : null;
        }
        boolean exact = value.isDouble()
                ? this == DOUBLE
                : value.isIntegralNumber()
                        && value.canConvertToLong()
                        && Math.abs(value.doubleValue()) < (this == DOUBLE ? EXACT_IN_DOUBLE : 1 << 24);
        return exact ? value.asText() : null;
    }

    /** The highest and lowest values of a type stand for "never" and "always". */
    private static @Nullable String inRange(int year, String text) {
        if (Math.abs(year) >= LocalDate.MAX.getYear()) {
            return year > 0 ? "infinity" : "-infinity";
        }
        return year >= 1 && year <= YEAR_MAX ? text : null;
    }

    private static @Nullable String instant(String text) {
        // The usual form needs no parser, which would take a third of the time of a load.
        if (text.length() >= "2030-01-31T12:00:00Z".length()
                && text.endsWith("Z")
                && text.charAt(4) == '-'
                && text.charAt(10) == 'T'
                && text.charAt(16) == ':'
                && text.charAt(0) >= '1'
                && text.charAt(0) <= '9') {
            return text;
        } else if (text.matches("[-+](1000000000|999999999)-.*")) {
            return text.startsWith("+") ? "infinity" : "-infinity";
        }
        OffsetDateTime time = ZonedDateTime.parse(text).toOffsetDateTime().withOffsetSameInstant(ZoneOffset.UTC);
        return inRange(time.getYear(), time.toInstant().toString());
    }

    private static @Nullable String micros(Duration time) {
        return time.getNano() % 1_000 == 0
                ? Math.addExact(Math.multiplyExact(time.getSeconds(), 1_000_000L), time.getNano() / 1_000)
                        + " microseconds"
                : null;
    }

    /** Whether DuckDB cuts digits from a result of {@link #textOf}. */
    boolean cuts(String text) {
        int point = this == TIME || this == TIMESTAMP || this == TIMESTAMPTZ ? text.indexOf('.') : -1;
        return point >= 0
                && point + 7 < text.length()
                && text.substring(point + 7).matches("0*[1-9].*");
    }
}
