package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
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
