package io.murmuration.codec.cbor;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/**
 * The texts of a float or double, which Jackson writes for a map key. JDK 19 changed some of them: 2e23 was
 * {@code 1.9999999999999998E23}, and is now {@code 2.0E23}. Stored values keep the text of the JDK that writes them,
 * because earlier releases on that JDK refuse the other.
 */
final class FloatText {
    // The texts differ only in scientific notation, where older JDKs print up to 9 and 18 digits.
    private static final Pattern FLOAT = Pattern.compile("-?[1-9]\\.\\d{1,8}E-?[1-9]\\d?");
    private static final Pattern DOUBLE = Pattern.compile("-?[1-9]\\.\\d{1,17}E-?[1-9]\\d{0,2}");

    private FloatText() {}

    /**
     * Whether another JDK may have printed a value as this text. Older ones can print needless digits and round the
     * last one the wrong way, but they print no digit that the number lacks.
     */
    static boolean isOfAnotherJdk(String text, Object value) {
        boolean denotes = value instanceof Float
                ? FLOAT.matcher(text).matches() && value.equals(Float.valueOf(text))
                : value instanceof Double && DOUBLE.matcher(text).matches() && value.equals(Double.valueOf(text));
        if (!denotes || !Double.isFinite(((Number) value).doubleValue()) || text.equals(value.toString())) {
            return false;
        }
        BigDecimal printed = new BigDecimal(text);
        BigDecimal exact = new BigDecimal(((Number) value).doubleValue());
        return printed.subtract(exact).abs().compareTo(printed.ulp()) < 0;
    }
}
