package io.murmuration.codec.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Month;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the numbers and other scalars of a file, as databases and spreadsheets write them. It throws {@link BadValue}.
 */
public final class CellText {
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?([0-9]{1,1000}(\\.[0-9]{1,1000})?|\\.[0-9]{1,1000})([eE][+-]?[0-9]{1,3})?");
    private static final Pattern THOUSANDS = Pattern.compile("[+-]?[1-9][0-9]{0,2}\\.[0-9]{3}");
    private static final Pattern FIXED_PLACES = Pattern.compile(".*\\.[0-9]{2,}");

    private static final List<Pattern> DATES = Stream.of(
                    "(?<year>\\d{4})(?<mark>[-/.])(?<month>\\d\\d?)\\k<mark>(?<day>\\d\\d?)",
                    "(?<day>\\d\\d?)(?:st|nd|rd|th|\\.)?[-/ ](?<month>[A-Za-z]{3,9})[.,]?[-/ ](?<year>\\d{4})",
                    "(?<month>[A-Za-z]{3,9})\\.? (?<day>\\d\\d?)(?:st|nd|rd|th)?,? (?<year>\\d{4})")
            .map(form -> Pattern.compile(form + "(?=$|[T, ])"))
            .toList();

    private static final int DOUBLE_PRECISION_BITS = 53;

    private CellText() {}

    /** Replaces the minus sign of word processors. */
    public static String withHyphen(String number) {
        return number.replace('\u2212', '-');
    }

    /**
     * Rewrites a date at the start of a text in ISO 8601, if its year comes first or its month has an English name. Any
     * other text stays as it is.
     */
    public static String withIsoDate(String text) {
        for (Pattern form : DATES) {
            Matcher date = form.matcher(text);
            int month = date.lookingAt() ? monthOf(date.group("month")) : 0;
            if (month > 0) {
                return String.format(
                                Locale.ROOT,
                                "%s-%02d-%02d",
                                date.group("year"),
                                month,
                                Integer.parseInt(date.group("day")))
                        + text.substring(date.end()).replaceFirst("^, ", " ");
            }
        }
        return text;
    }

    private static int monthOf(String text) {
        String name = text.toUpperCase(Locale.ROOT);
        return Character.isDigit(name.charAt(0))
                ? Integer.parseInt(name)
                : Stream.of(Month.values())
                        .filter(month -> month.name().startsWith(name))
                        .mapToInt(Month::getValue)
                        .findAny()
                        .orElse(0);
    }

    public static BigDecimal decimal(String given) {
        String text = withHyphen(given);
        if (!DECIMAL.matcher(text).matches()) {
            throw new BadValue(
                    "is not a number. Write digits with at most a decimal point, and no unit or thousands separator.");
        }
        return new BigDecimal(text);
    }

    public static BigInteger whole(String given) {
        String text = withHyphen(given);
        BigDecimal number = decimal(text);
        BigInteger whole = number.toBigInteger();
        if ((number.scale() == 0 && text.indexOf('.') < 0) || number.signum() == 0) {
            return whole;
        } else if (THOUSANDS.matcher(text).matches()) {
            throw new BadValue("has a point that may be a thousands separator. Write only the digits.");
        } else if (number.compareTo(new BigDecimal(whole)) != 0) {
            throw new BadValue("is not a whole number.");
        } else if (FIXED_PLACES.matcher(text).matches()) {
            throw new BadValue("has decimal places, so it may be in another unit, such as euros instead of cents."
                    + " Write only the digits.");
        } else if (whole.abs().bitLength() > DOUBLE_PRECISION_BITS || number.scale() < 0) {
            throw new BadValue("may have been rounded. Write all its digits, without a point or an exponent.");
        }
        return whole;
    }

    public static long whole(String text, long min, long max) {
        BigInteger whole = whole(text);
        if (whole.bitLength() >= Long.SIZE || whole.longValue() < min || whole.longValue() > max) {
            throw new BadValue("is not in the range from " + min + " to " + max + ".");
        }
        return whole.longValue();
    }

    /** Reads a float or a double with its parser. */
    public static Number floating(String given, Function<String, Number> parser) {
        String text = withHyphen(given);
        if (text.equals("NaN") || text.equals("Infinity") || text.equals("-Infinity")) {
            return parser.apply(text);
        }
        boolean zero = decimal(text).signum() == 0;
        Number nearest = parser.apply(text);
        if (Double.isInfinite(nearest.doubleValue()) || (nearest.doubleValue() == 0 && !zero)) {
            throw new BadValue("is too large or too close to zero for its type.");
        }
        return nearest;
    }

    /** Whether a finite float or double differs from a number within the digits that were written. */
    public static boolean isRounded(BigDecimal exact, Number nearest) {
        if (new BigDecimal(nearest.toString()).compareTo(exact) == 0) {
            return false;
        }
        BigDecimal error = new BigDecimal(nearest.doubleValue()).subtract(exact).abs();
        return error.compareTo(exact.stripTrailingZeros().ulp()) >= 0;
    }

    /**
     * Whether a finite float or double loses more of a number than the end of a long fraction: a digit before the
     * point, or any digit of a number that is too close to zero for the type's full precision.
     */
    public static boolean losesDigits(BigDecimal exact, Number nearest) {
        boolean single = nearest instanceof Float;
        if (exact.abs().doubleValue() < (single ? Float.MIN_NORMAL : Double.MIN_NORMAL)) {
            return isRounded(exact, nearest);
        }
        BigDecimal whole = exact.scale() > 0 ? exact.setScale(0, RoundingMode.DOWN) : exact;
        boolean wholeIsRounded = single ? isRounded(whole, whole.floatValue()) : isRounded(whole, whole.doubleValue());
        return wholeIsRounded && isRounded(exact, nearest);
    }

    public static boolean truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "1" -> true;
            case "false", "f", "no", "0" -> false;
            default -> throw new BadValue("is neither true nor false.");
        };
    }

    /** Reads PostgreSQL's hexadecimal form, or Base64. */
    public static byte[] bytes(String text) {
        return text.startsWith("\\x")
                ? HexFormat.of().parseHex(text.substring(2))
                : Base64.getDecoder().decode(text);
    }

    public static boolean mayHaveThousands(String text) {
        return THOUSANDS.matcher(withHyphen(text)).matches();
    }
}
