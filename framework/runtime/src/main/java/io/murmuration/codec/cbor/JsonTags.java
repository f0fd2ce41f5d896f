package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import io.murmuration.codec.json.CellText;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Map;

/** Keeps the {@link CborTags} of a value beside its JSON, by the JSON pointers of the tagged parts. */
public final class JsonTags {
    private JsonTags() {}

    /** A generator that collects the tags. */
    public static final class Writing extends JsonGeneratorDelegate {
        private final Map<String, Integer> tags;

        public Writing(JsonGenerator json, Map<String, Integer> tags) {
            super(json, false);
            this.tags = tags;
        }

        void tagNext(int tag) {
            JsonStreamContext place = getOutputContext();
            tags.put(
                    place.inArray() ? pointerOf(place.getParent()) + "/" + place.getEntryCount() : pointerOf(place),
                    tag);
        }
    }

    /** A parser that supplies them. */
    public static final class Reading extends JsonParserDelegate {
        private final Map<String, Integer> tags;

        public Reading(JsonParser json, Map<String, Integer> tags) {
            super(json);
            this.tags = tags;
        }

        /** Makes a {@code JsonNode} keep a number that a double would round. */
        @Override
        public NumberTypeFP getNumberTypeFP() throws IOException {
            if (!hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
                return super.getNumberTypeFP();
            }
            double nearest = Double.parseDouble(getText());
            BigDecimal exact = new BigDecimal(getText());
            boolean fits = nearest == 0
                    ? exact.signum() == 0
                    : Double.isFinite(nearest) && !CellText.isRounded(exact, nearest);
            return fits ? NumberTypeFP.DOUBLE64 : NumberTypeFP.BIG_DECIMAL;
        }

        int currentTag() {
            return tags.isEmpty() || hasToken(JsonToken.FIELD_NAME)
                    ? CborTags.NONE
                    : tags.getOrDefault(
                            pointerOf(
                                    currentToken().isStructStart()
                                            ? getParsingContext().getParent()
                                            : getParsingContext()),
                            CborTags.NONE);
        }
    }

    private static String pointerOf(JsonStreamContext place) {
        return place.pathAsPointer().toString();
    }
}
