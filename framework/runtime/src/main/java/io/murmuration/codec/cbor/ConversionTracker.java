package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the fields whose stored value Jackson converted to another type during one decoding, such as 19.99 to a
 * long. A conversion is legitimate if the type itself writes the field that way, for example a number as a string by an
 * annotation. The decoded value is therefore encoded again, and those fields must match what was stored. Not
 * thread-safe.
 */
public final class ConversionTracker {

    /** The keys of a map are field names too. Beyond this many, all other fields are compared as one. */
    private static final int FIELDS_MAX = 1_000;

    private static final String OTHER_FIELDS = "\0";

    /** The description of the first conversion, by the name of its field. */
    private final Map<String, String> byField = new LinkedHashMap<>();

    /** The texts that another JDK has stored for numbers, by those that this JDK writes. */
    private final Map<String, String> storedTexts = new HashMap<>();

    /** Makes two texts of one number match. */
    static void equate(DeserializationContext context, String stored, String written) {
        if (context.getAttribute(ConversionTracker.class) instanceof ConversionTracker conversions) {
            conversions.storedTexts.put(written, stored);
        }
    }

    private String asStored(String text) {
        return storedTexts.getOrDefault(text, text);
    }

    static void report(JsonParser in, DeserializationContext context, String stored, String declared) {
        if (context.getAttribute(ConversionTracker.class) instanceof ConversionTracker conversions) {
            String field = conversions.byField.size() < FIELDS_MAX ? fieldOf(in) : OTHER_FIELDS;
            conversions.byField.computeIfAbsent(field, any -> {
                String path = in.getParsingContext().pathAsPointer().toString();
                return "The stored value " + (path.isEmpty() ? "" : "at " + path + " ") + "is " + stored
                        + ", which would change if read as " + declared + ".";
            });
        }
    }

    static void reportKey(DeserializationContext context, String stored, String declared) {
        if (context.getAttribute(ConversionTracker.class) instanceof ConversionTracker conversions) {
            conversions.byField.computeIfAbsent(
                    conversions.byField.size() < FIELDS_MAX ? stored : OTHER_FIELDS,
                    any -> "The stored map key " + Difference.describe(stored) + " would change if read as " + declared
                            + ".");
        }
    }

    public boolean isEmpty() {
        return byField.isEmpty();
    }

    /** A checksum of each converted field's values. It does not depend on the order of sets and maps. */
    public Map<String, Long> checksums(JsonParser in) throws IOException {
        Map<String, Long> sums = new HashMap<>();
        for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
            String field = token.isScalarValue() || token == JsonToken.FIELD_NAME ? storedFieldOf(in) : null;
            if (field != null && (byField.containsKey(field) || byField.containsKey(OTHER_FIELDS))) {
                // A float and a double may have the same text.
                int value = token == JsonToken.VALUE_EMBEDDED_OBJECT
                        ? Arrays.hashCode(in.getBinaryValue())
                        : token == JsonToken.VALUE_NUMBER_FLOAT
                                ? in.getNumberValue().hashCode()
                                : asStored(in.getText()).hashCode();
                long mixed = ((long) token.id() << Integer.SIZE | Integer.toUnsignedLong(value)) * 0x9E3779B97F4A7C15L;
                sums.merge(byField.containsKey(field) ? field : OTHER_FIELDS, mixed ^ mixed >>> 29, Long::sum);
            }
        }
        return sums;
    }

    /** The description of the first conversion that changed its field, or null if none did. */
    @Nullable
    public String firstChange(Map<String, Long> stored, Map<String, Long> encodedAgain) {
        return byField.entrySet().stream()
                .filter(each -> !Objects.equals(stored.get(each.getKey()), encodedAgain.get(each.getKey())))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    private String storedFieldOf(JsonParser in) {
        String field = fieldOf(in);
        return byField.containsKey(field) ? field : asStored(field);
    }

    private static String fieldOf(JsonParser in) {
        JsonStreamContext at = in.getParsingContext();
        while (at != null && !at.inObject()) {
            at = at.getParent();
        }
        return at == null || at.getCurrentName() == null ? "" : at.getCurrentName();
    }
}
