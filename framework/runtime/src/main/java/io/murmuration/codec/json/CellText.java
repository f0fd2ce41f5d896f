package io.murmuration.codec.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads the numbers and other scalars of a file, as databases and spreadsheets write them. It throws {@link BadValue}.
 */
public final class CellText {
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?([0-9]{1,1000}(\\.[0-9]{1,1000})?|\\.[0-9]{1,1000})([eE][+-]?[0-9]{1,3})?");
    private static final Pattern THOUSANDS = Pattern.compile("[+-]?[1-9][0-9]{0,2}\\.[0-9]{3}");
    private static final Pattern FIXED_PLACES = Pattern.compile(".*\\.[0-9]{2,}");

    private static final int DOUBLE_PRECISION_BITS = 53;

    private CellText() {}

    public static BigDecimal decimal(String text) {
        if (!DECIMAL.matcher(text).matches()) {
            throw new BadValue(
                    "is not a number. Write digits with at most a decimal point, and no unit or thousands separator.");
        }
        return new BigDecimal(text);
    }

    public static BigInteger whole(String text) {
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
    public static Number floating(String text, Function<String, Number> parser) {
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
        return THOUSANDS.matcher(text).matches();
    }
}
