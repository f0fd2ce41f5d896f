package io.murmuration.machine.internal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes indexed values so that their unsigned bytes sort as they do. Only a list's key can be the prefix of another.
 * All types of numbers share one form, so a field can be widened. The keys are stored, so they must never change.
 */
final class SortKeys {
    static final int BYTES_MAX = 1_024;

    private static final byte ABSENT = 2;
    private static final byte FALSE = 3;
    private static final byte TRUE = 4;
    private static final byte NEGATIVE_INFINITY = 5;
    private static final byte NEGATIVE = 6;
    private static final byte ZERO = 7;
    private static final byte POSITIVE = 8;
    private static final byte POSITIVE_INFINITY = 9;
    private static final byte NOT_A_NUMBER = 10;
    private static final byte TEXT = 11;

    /** Tells all doubles apart. {@link Double#toString} would not do, because it differs between JDKs. */
    private static final MathContext DOUBLE_DIGITS = new MathContext(17);

    private static final int EXPONENT_BIAS = 0x8080;
    private static final int EXPONENT_MAX = 30_000;
    private static final int NANO_DIGITS = 9;

    private SortKeys() {}

    /** Returns null for a value that is not indexed, and throws for one that cannot be. */
    static byte @Nullable [] of(@Nullable Object indexed) {
        Object value = unwrapped(indexed);
        if (value instanceof List<?> list) {
            return CellKeys.join(
                    list.stream().map(each -> single(unwrapped(each))).toArray(byte[][]::new));
        }
        return value == null ? null : single(value);
    }

    private static @Nullable Object unwrapped(@Nullable Object value) {
        if (value instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        }
        if (value instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        }
        if (value instanceof OptionalDouble number) {
            return number.isPresent() ? number.getAsDouble() : null;
        }
        return value instanceof Optional<?> optional ? optional.orElse(null) : value;
    }

    private static byte[] single(@Nullable Object value) {
        if (value == null) {
            return new byte[] {ABSENT};
        }
        if (value instanceof Enum<?> constant) {
            return single(StoredConstants.nameOf(constant));
        }
        if (value instanceof String || value instanceof Character || value instanceof UUID) {
            return CellKeys.join(new byte[] {TEXT}, CellKeys.part(value.toString()));
        }
        if (value instanceof Boolean flag) {
            return new byte[] {flag ? TRUE : FALSE};
        }
        if (value instanceof Double || value instanceof Float) {
            return floating(((Number) value).doubleValue());
        }
        if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return whole(((Number) value).longValue());
        }
        if (value instanceof BigInteger whole) {
            return decimal(new BigDecimal(whole));
        }
        return decimal(value instanceof BigDecimal number ? number : time(value));
    }

    private static byte[] floating(double number) {
        if (Double.isFinite(number)) {
            return decimal(new BigDecimal(number, DOUBLE_DIGITS));
        }
        return new byte[] {Double.isNaN(number) ? NOT_A_NUMBER : number < 0 ? NEGATIVE_INFINITY : POSITIVE_INFINITY};
    }

    private static byte[] decimal(BigDecimal number) {
        if (number.signum() == 0) {
            return new byte[] {ZERO};
        }
        long exponent = (long) number.precision() - number.scale();
        if (Math.abs(exponent) > EXPONENT_MAX || number.precision() > BYTES_MAX) {
            throw new IllegalArgumentException("An indexed number may have 1,000 digits, and an exponent of 30,000.");
        }
        return nonZero(number.unscaledValue().toString(), number.scale());
    }

    private static byte[] whole(long number) {
        return number == 0 ? new byte[] {ZERO} : nonZero(Long.toString(number), 0);
    }

    /**
     * The sign, the exponent, the digits without trailing zeros, and 0. A negative number has the last three inverted.
     */
    private static byte[] nonZero(String unscaled, int scale) {
        boolean negative = unscaled.charAt(0) == '-';
        int start = negative ? 1 : 0;
        int end = unscaled.length();
        int exponent = EXPONENT_BIAS + end - start - scale;
        while (unscaled.charAt(end - 1) == '0') {
            end--;
        }
        ByteBuffer out =
                ByteBuffer.allocate(2 + Short.BYTES + end - start).position(1).putShort((short) exponent);
        for (int at = start; at < end; at++) {
            out.put((byte) unscaled.charAt(at));
        }
        byte[] key = negative ? CellKeys.inverted(out.array()) : out.array();
        key[0] = negative ? NEGATIVE : POSITIVE;
        return key;
    }

    private static BigDecimal time(Object value) {
        if (value instanceof Duration duration) {
            return seconds(duration.getSeconds(), duration.getNano());
        }
        if (value instanceof LocalDateTime local) {
            return time(local.atOffset(ZoneOffset.UTC));
        }
        if (value instanceof Instant || value instanceof OffsetDateTime || value instanceof ZonedDateTime) {
            Instant instant = Instant.from((TemporalAccessor) value);
            return seconds(instant.getEpochSecond(), instant.getNano());
        }
        if (value instanceof LocalDate date) {
            return time(date.atStartOfDay());
        }
        if (value instanceof YearMonth month) {
            return time(month.atDay(1));
        }
        if (value instanceof Year year) {
            return time(year.atDay(1));
        }
        if (value instanceof LocalTime ofDay) {
            return BigDecimal.valueOf(ofDay.toNanoOfDay(), NANO_DIGITS);
        }
        throw new IllegalArgumentException(
                "A " + value.getClass().getName() + " cannot be indexed. Use a string, a number,"
                        + " a boolean, a UUID, an enum constant, an Instant or a date, or a List of them.");
    }

    private static BigDecimal seconds(long seconds, int nanos) {
        return BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, NANO_DIGITS));
    }
}
