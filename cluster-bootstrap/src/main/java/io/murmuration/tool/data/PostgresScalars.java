package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.codec.json.TimeInput;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URL;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Currency;
import java.util.Date;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Respells a single value of PostgreSQL for the reader of a JDK type. If the type cannot hold it exactly, it throws a
 * {@link BadField} with the SQL that converts it. Text that it does not know is left to that reader.
 *
 * @param warnings takes the predicate of a sentence about the field
 */
record PostgresScalars(Class<?> type, String text, String where, Consumer<String> warnings) {
    private static final Set<Class<?>> WHOLE =
            Set.of(Long.class, Integer.class, Short.class, Byte.class, BigInteger.class);
    private static final Set<Class<?>> ZONED = Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class);
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    /** By name, so that the module java.sql is needed only where its classes are used. */
    private static final Set<String> OLD_INSTANTS =
            Set.of("java.util.Date", "java.util.Calendar", "java.sql.Timestamp");

    private static final String CLOCK =
            "(?<time>\\d\\d:\\d\\d:\\d\\d(?<fraction>\\.\\d+)?)(?<offset>Z|[+-]\\d\\d(?::\\d\\d){0,2})?";
    private static final Pattern ANY_LENGTH = Pattern.compile("[+-]?\\d++(\\.\\d++)?([eE][+-]?\\d++)?");
    private static final Pattern TIME = Pattern.compile(CLOCK);
    private static final Pattern TIMESTAMP =
            Pattern.compile("(?<year>\\d{4,7})(?<day>-\\d\\d-\\d\\d)(?:[T ]" + CLOCK + ")?(?<bc> BC)?");
    private static final Pattern OTHER_DATE_STYLE = Pattern.compile("\\d\\d[-/.]\\d\\d[-/.]\\d{4}|[A-Z][a-z]{2} ");

    PostgresScalars {
        type = type.isPrimitive() ? ClassUtil.wrapperType(type) : type;
        text = Number.class.isAssignableFrom(type)
                ? CellText.withHyphen(text)
                : isTime(type) ? CellText.withIsoDate(text) : text;
    }

    static boolean isText(Class<?> type) {
        return type == String.class || type == char.class || type == Character.class || type == char[].class;
    }

    private static boolean isTime(Class<?> type) {
        return type.getPackageName().equals("java.time") || Date.class.isAssignableFrom(type) || type == Calendar.class;
    }

    String converted() {
        boolean isTime = isTime(type);
        try {
            if (WHOLE.contains(type) || type == BigDecimal.class || type == Double.class || type == Float.class) {
                return number(text.strip());
            } else if (type == Boolean.class) {
                return Boolean.toString(CellText.truth(text.strip()));
            } else if (type == byte[].class) {
                return bytes();
            } else if (text.isBlank()
                    && (isTime || type == UUID.class || type == Currency.class || type == URL.class)) {
                // Jackson would make it null.
                throw refused("is empty.", "nullif(trim(%s), '')");
            }
            return isTime ? time() : text;
        } catch (BadValue invalid) {
            throw new BadField(where, quoted() + invalid.getMessage());
        } catch (ArithmeticException | NumberFormatException | DateTimeException invalid) {
            throw new BadField(where, quoted() + "is out of range.");
        }
    }

    private String number(String digits) {
        boolean floating = type == Double.class || type == Float.class;
        if (NOT_FINITE.contains(digits)) {
            if (floating) {
                return digits;
            }
            throw refused("fits only a double or a float.", "case when abs(%s) < 'Infinity' then %s end");
        }
        BigDecimal exact = decimal(digits);
        if (floating && CellText.isRounded(exact, nearest(digits))) {
            if (CellText.losesDigits(exact, nearest(digits))) {
                throw refused(
                        "has more digits than its field keeps. Declare a BigDecimal, or round it.",
                        type == Float.class ? "%s::float4" : "%s::float8");
            }
            warnings.accept("has fractions that were rounded. To keep all their digits, declare a BigDecimal.");
            return nearest(digits).toString();
        }
        if (!WHOLE.contains(type)) {
            return digits;
        }
        String whole = whole(digits, exact).toString();
        return type == Byte.class ? Long.toString(CellText.whole(whole, Byte.MIN_VALUE, Byte.MAX_VALUE)) : whole;
    }

    /** The advice applies to all rows, so it must not round. A float's direct cast to numeric keeps only 15 digits. */
    private BigInteger whole(String digits, BigDecimal exact) {
        try {
            return CellText.whole(digits);
        } catch (BadValue invalid) {
            throw exact.scale() <= 0
                    ? refused(String.valueOf(invalid.getMessage()), "trim_scale(%s::text::numeric)")
                    : refused(
                            invalid.getMessage() + " Declare a BigDecimal, or multiply it into the field's unit."
                                    + " The factor 100 turns euros into cents; use 1 if the units are the same.",
                            "trim_scale(%s::text::numeric * 100)");
        }
    }

    private Number nearest(String digits) {
        return CellText.floating(digits, type == Float.class ? Float::valueOf : Double::valueOf);
    }

    private BigDecimal decimal(String digits) {
        try {
            return CellText.decimal(digits);
        } catch (BadValue invalid) {
            throw ANY_LENGTH.matcher(digits).matches()
                    ? new BadField(
                            where,
                            quoted() + "has more than 1,000 digits before or after the point."
                                    + " Shorten it, or declare a String.")
                    : refused(String.valueOf(invalid.getMessage()), "%s::numeric");
        }
    }

    /** Letters and digits in the form "escape" of a bytea cannot be told from Base64. */
    private String bytes() {
        if (!text.isEmpty() && !text.startsWith("\\x")) {
            try {
                var _ = CellText.bytes(text);
            } catch (IllegalArgumentException invalid) {
                throw refused("is neither Base64 nor like \\x0102.", "'\\x' || encode(%s, 'hex')");
            }
            warnings.accept("was read as Base64. If it is a bytea, set bytea_output = hex, and write the file again.");
        }
        return text;
    }

    private String time() {
        if (text.equals("infinity") || text.equals("-infinity")) {
            throw refused("has no counterpart in Java.", "case when isfinite(%s) then %s end");
        } else if (type == Duration.class || type == Period.class) {
            return interval();
        } else if (OTHER_DATE_STYLE.matcher(text).lookingAt()) {
            throw refused("is not in ISO 8601, like 2030-01-31.", "to_json(%s) #>> '{}'");
        }
        Matcher parts = TIMESTAMP.matcher(text);
        return parts.matches() ? timestamp(parts) : parts.usePattern(TIME).matches() ? timeOfDay(parts) : text;
    }

    private String interval() {
        PostgresInterval interval = PostgresInterval.parse(text);
        if (interval == null) {
            return text;
        } else if (type == Duration.class) {
            if (interval.months() != 0) {
                throw refused(
                        "has months, whose length varies. Declare a Period, or count 30 days"
                                + " for a month and 365.25 for a year.",
                        "'PT' || extract(epoch from %s) || 'S'");
            }
            return interval.time().plusDays(interval.days()).toString();
        } else if (!interval.time().isZero()) {
            throw refused("has a time, but a Period has only whole days.", "date_trunc('day', justify_hours(%s))");
        }
        return text.startsWith("P") && !text.contains("T")
                ? text
                : Period.of(0, Math.toIntExact(interval.months()), Math.toIntExact(interval.days()))
                        .normalized()
                        .toString();
    }

    private String timeOfDay(Matcher parts) {
        String offset = Objects.requireNonNullElse(parts.group("offset"), "");
        if (text.startsWith("24")) {
            throw refused("is after Java's last time of day.", "replace(%s::text, '24:00:00', '23:59:59.999999')");
        } else if (type != OffsetTime.class && !offset.isEmpty()) {
            throw refused("has an offset, which its field cannot keep.", "%s::time");
        } else if (type == OffsetTime.class && offset.isEmpty()) {
            throw refused("has no offset from UTC. Add that of its time zone.", "%s::text || '+00'");
        } else if (Date.class.isAssignableFrom(type) && parts.group("fraction") != null) {
            throw refused("is more precise than its field.", "left(%s::text, 8)");
        }
        return offset.length() == "+01".length() ? text + ":00" : text;
    }

    private String timestamp(Matcher parts) {
        int year = Integer.parseInt(parts.group("year"));
        // In ISO 8601, 1 BC is the year 0.
        String date = LocalDate.of(parts.group("bc") == null ? year : 1 - year, 1, 1)
                .toString()
                .replace("-01-01", parts.group("day"));
        String time = parts.group("time");
        String offset = Objects.requireNonNullElse(parts.group("offset"), "");
        if (OLD_INSTANTS.contains(type.getName())) {
            return oldInstant(date + "T" + (time == null ? "00:00" : time), offset);
        } else if (ZONED.contains(type) && offset.isEmpty()) {
            throw refused("has no offset from UTC. Add that of its time zone.", "%s::timestamp at time zone 'UTC'");
        } else if (type == LocalDateTime.class && (time == null || !offset.isEmpty())) {
            throw refused("must have a time, and no offset from UTC.", "%s::timestamp");
        } else if (time != null
                && (type == LocalDate.class || (Date.class.isAssignableFrom(type) && !text.contains("T")))) {
            throw refused("has a time, which a date cannot keep.", "%s::date");
        }
        return time == null ? date : date + "T" + time + offset;
    }

    private String oldInstant(String local, String offset) {
        if (offset.isEmpty()) {
            warnings.accept("has times without an offset, which were read as UTC. For another zone, use AT TIME ZONE.");
        }
        Instant instant = TimeInput.instant(local + (offset.isEmpty() ? "Z" : offset));
        if (!instant.equals(Instant.ofEpochMilli(instant.toEpochMilli()))
                && (type == Date.class || type == Calendar.class)) {
            throw refused(
                    "is more precise than its field. Declare an Instant, or cut it.", "date_trunc('milliseconds', %s)");
        }
        return instant.toString();
    }

    private BadField refused(String predicate, String sql) {
        return BadField.withSql(where, quoted() + predicate, sql);
    }

    private String quoted() {
        return "\"" + (text.length() > 60 ? text.substring(0, 60) + "..." : text) + "\" ";
    }
}
