package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.codec.json.CellText;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Keeps the {@link CborTags} of a value beside its JSON, by the JSON pointers of the tagged parts. */
public final class JsonTags {
    /** A field in which an object carries the tags of its parts, where nothing can be kept beside it. */
    public static final String INLINE = "@murmuration.tags";

    private JsonTags() {}

    /** The tags of a stored value that its JSON needs to be read back. An order of insertion shows without one. */
    public static Map<String, Integer> neededBy(JsonNode stored) {
        Map<String, Integer> tags = new LinkedHashMap<>();
        collect(stored, new ArrayList<>(), tags);
        return tags;
    }

    private static void collect(JsonNode node, List<Object> path, Map<String, Integer> into) {
        int tag = CborTree.tagOf(node);
        boolean shows = node.isArray()
                ? tag == ContainerKind.HASH_SET.tag() || tag == ContainerKind.LINKED_SET.tag()
                : tag == ContainerKind.HASH_MAP.tag() || tag == ContainerKind.LINKED_MAP.tag();
        if (tag != CborTags.NONE && !shows) {
            into.put(
                    path.stream()
                            .map(step ->
                                    "/" + step.toString().replace("~", "~0").replace("/", "~1"))
                            .collect(Collectors.joining()),
                    tag);
        }
        Iterator<String> names = node.fieldNames();
        int index = 0;
        for (JsonNode part : node) {
            path.add(node.isObject() ? names.next() : index++);
            collect(part, path, into);
            path.remove(path.size() - 1);
        }
    }

    /** Copies JSON without the fields {@link #INLINE}, and returns their tags by pointers from its root. */
    public static Map<String, Integer> separate(JsonParser in, JsonGenerator out) throws IOException {
        Map<String, Integer> tags = new LinkedHashMap<>();
        for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
            if (token == JsonToken.FIELD_NAME && in.currentName().equals(INLINE)) {
                String owner = pointerOf(in.getParsingContext().getParent());
                if (in.nextToken() != JsonToken.START_OBJECT) {
                    throw JsonMappingException.from(in, INLINE + " must be an object. Leave it as it was.");
                }
                while (in.nextToken() == JsonToken.FIELD_NAME) {
                    String part = in.currentName();
                    in.nextToken();
                    tags.put(owner + part, in.getIntValue());
                }
            } else if (token.isNumeric()) {
                out.writeNumber(in.getText());
            } else {
                out.copyCurrentEvent(in);
            }
        }
        return tags;
    }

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
