package io.murmuration.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.codec.json.CellText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads numbers, with or without quotes. Each method returns null for a value that is not such a number. */
final class NumberInput {
    /** The exponent is short, because a fold that adds 1 to 1e999999999 would compute all its digits. */
    static final Pattern DECIMAL = Pattern.compile("[+-]?([0-9]+(\\.[0-9]+)?|\\.[0-9]+)([eE][+-]?[0-9]{1,3})?");

    private static final Pattern DIGITS = Pattern.compile("[+-]?[0-9]+");
    private static final Pattern THOUSANDS = Pattern.compile("[+-]?[1-9][0-9]{0,2}\\.000");
    private static final int DOUBLE_PRECISION_BITS = 53;

    private NumberInput() {}

    static @Nullable BigDecimal decimal(JsonNode json) {
        if (json.isTextual()) {
            String text = json.textValue();
            return text.length() <= StrictJson.NUMBER_LENGTH_MAX
                            && DECIMAL.matcher(text).matches()
                    ? new BigDecimal(text)
                    : null;
        }
        // StrictJson makes a double only of a negative zero, and of a number with a long exponent.
        return json.isNumber() && (!json.isDouble() || json.doubleValue() == 0) ? json.decimalValue() : null;
    }

    static @Nullable BigInteger whole(JsonNode json) {
        if (json.isIntegralNumber()) {
            return json.bigIntegerValue();
        }
        BigDecimal decimal = decimal(json);
        if (decimal == null) {
            return null;
        } else if (json.isTextual() && DIGITS.matcher(json.textValue()).matches()) {
            return decimal.toBigInteger();
        } else if (json.isTextual() && THOUSANDS.matcher(json.textValue()).matches()) {
            throw new InvalidInput("has a point that may be a thousands separator. Write only the digits.");
        }
        BigInteger whole = decimal.toBigInteger();
        if (decimal.compareTo(new BigDecimal(whole)) != 0) {
            return null;
        } else if (whole.abs().bitLength() > DOUBLE_PRECISION_BITS) {
            throw new InvalidInput(
                    "is a floating-point number so large that it may have been rounded. Write all its digits,"
                            + " without a point or an exponent.");
        }
        return whole;
    }

    /** Reads a float or a double with its parser. A float that is narrowed from a double would be rounded twice. */
    static @Nullable Number floating(JsonNode json, Function<String, Number> parser) {
        BigDecimal decimal = decimal(json);
        if (decimal == null) {
            if (json.isDouble() && Double.isFinite(json.doubleValue())) {
                throw new InvalidInput("has an exponent of more than three digits. Write a shorter one.");
            }
            return null;
        }
        String text = json.asText();
        Number nearest = parser.apply(text);
        if (nearest.doubleValue() == 0 && decimal.signum() != 0) {
            if (decimal.doubleValue() == 0) {
                throw new InvalidInput(StrictJson.UNDERFLOW);
            }
            return null;
        } else if (Double.isInfinite(nearest.doubleValue())) {
            return null;
        } else if (CellText.losesDigits(decimal, nearest)) {
            throw new InvalidInput("has more digits than its type keeps, so " + InvalidInput.shorten(text)
                    + " would become " + nearest + ". Send that number, if it is close enough.");
        }
        return nearest;
    }
}
