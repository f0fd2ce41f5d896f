package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.KeyDeserializer;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * Wraps Jackson's deserializer of a numeric map key, and reports to {@link ConversionTracker} each key that it changes.
 */
final class NumericKeyReader extends KeyDeserializer {

    private final KeyDeserializer standard;

    NumericKeyReader(KeyDeserializer standard) {
        this.standard = standard;
    }

    @Override
    public Object deserializeKey(String stored, DeserializationContext context) throws IOException {
        Object key = standard.deserializeKey(stored, context);
        if (FloatText.isOfAnotherJdk(stored, key)) {
            ConversionTracker.equate(context, stored, key.toString());
        } else if (key instanceof Number number && !isUnchanged(stored, number)) {
            ConversionTracker.reportKey(
                    context, stored, "the type " + key.getClass().getSimpleName());
        }
        return key;
    }

    private static boolean isUnchanged(String stored, Number key) {
        if (stored.equals(key.toString())) {
            return true;
        }
        // An integer may be widened to a floating-point number that holds it exactly.
        return (key instanceof Double || key instanceof Float)
                && Double.isFinite(key.doubleValue())
                && stored.equals(new BigDecimal(key.doubleValue()).toPlainString());
    }
}
