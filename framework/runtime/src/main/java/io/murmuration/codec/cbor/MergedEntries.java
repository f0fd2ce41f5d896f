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
    public ObjectReader watching(ObjectReader reader) {
        return reader.withAttribute(MergedEntries.class, this);
    }

    /** {@code source} is the array or object that has just been read, and has more entries. */
    void report(Object container, JsonStreamContext source, DeserializationContext context)
            throws JsonMappingException {
        if (container instanceof Map) {
            throw JsonMappingException.from(
                    context,
                    "It has the same key in two spellings, such as 1 and 01,"
                            + " so a value would be lost. Remove one of them.");
        }
        sets.accept(source.pathAsPointer());
    }
}
