package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectReader;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Notices that a map or set has fewer entries than its JSON, where one key or element can have several spellings. Such
 * a map is refused, because it has lost a value. Stored data is never read this way.
 *
 * @param sets takes the place of each such set
 */
public record MergedEntries(Consumer<JsonPointer> sets) {
    /** For JSON that must be read as exactly as stored data. It refuses such a set too. */
    public static final MergedEntries REFUSED = new MergedEntries(set -> {});

    public ObjectReader watching(ObjectReader reader) {
        return reader.withAttribute(MergedEntries.class, this);
    }

    /** {@code source} is the array or object that has just been read, and has more entries. */
    void report(Object container, JsonStreamContext source, DeserializationContext context)
            throws JsonMappingException {
        if (container instanceof Map) {
            throw JsonMappingException.from(
                    context,
                    "It has the same key in two spellings, such as 1 and 01, or an alias or a migration has made two"
                            + " keys equal, so a value would be lost. Remove one of them.");
        } else if (equals(REFUSED)) {
            throw JsonMappingException.from(context, "It has equal elements, but is a set. Remove the repeated ones.");
        }
        sets.accept(source.pathAsPointer());
    }
}
