package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DatabindContext;
import com.fasterxml.jackson.databind.DeserializationContext;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.core.model.Entry;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the decoded copy of a state small during one verification. The encoder records where each large collection or
 * map begins. The decoder compares each of its elements with the original at once, and keeps the original if they
 * match, so the copy consists of little more than the containers. Not thread-safe.
 */
public final class LargeContainers {

    private static final int BYTES_MIN = 64 << 10;

    private final LongSupplier flushed;
    private final RoundTrip roundTrip;
    private final Map<Long, Object> byPosition = new HashMap<>();

    /**
     * Creates an empty index.
     *
     * @param flushed returns how many bytes the generator has passed to its stream
     */
    public LargeContainers(LongSupplier flushed, RoundTrip roundTrip) {
        this.flushed = flushed;
        this.roundTrip = roundTrip;
    }

    static @Nullable LargeContainers of(DatabindContext context) {
        return (LargeContainers) context.getAttribute(LargeContainers.class);
    }

    long position(JsonGenerator out) {
        return flushed.getAsLong() + out.getOutputBuffered();
    }

    void written(Object container, long start, JsonGenerator out) {
        if (position(out) - start >= BYTES_MIN) {
            byPosition.put(start, container);
        }
    }

    /** Whether a large container of a state that is being verified begins at the current token. */
    static boolean isAt(JsonParser in, DeserializationContext context) {
        LargeContainers large = of(context);
        return large != null && large.originalAt(in) != null;
    }

    /** What to add decoded elements to: the target itself, or a view of it that substitutes the originals. */
    @SuppressWarnings("unchecked") // the target takes what was decoded, and the originals are of the same classes
    static Object sharingElements(Object target, JsonParser in, DeserializationContext context) {
        LargeContainers large = of(context);
        Object original = large == null ? null : large.originalAt(in);
        if (large != null && original instanceof Map<?, ?> map && target instanceof Map) {
            return large.sharing((Map<Object, Object>) target, map.entrySet().iterator());
        }
        if (large != null && original instanceof Collection<?> elements && target instanceof Collection) {
            Collection<Object> filled = (Collection<Object>) target;
            Iterator<?> originals = elements.iterator();
            return new ElementSink<>(
                    decoded -> filled.add(originals.hasNext() ? large.shared(originals.next(), decoded) : decoded));
        }
        return target;
    }

    private @Nullable Object originalAt(JsonParser in) {
        return byPosition.isEmpty()
                ? null
                : byPosition.get(in.currentTokenLocation().getByteOffset());
    }

    private Map<Object, Object> sharing(Map<Object, Object> target, Iterator<? extends Map.Entry<?, ?>> originals) {
        return new AbstractMap<>() {
            @Override
            public @Nullable Object put(Object key, Object value) {
                if (!originals.hasNext()) {
                    return target.put(key, value);
                }
                Map.Entry<?, ?> original = originals.next();
                return target.put(shared(original.getKey(), key), shared(original.getValue(), value));
            }

            @Override
            public Set<Entry<Object, Object>> entrySet() {
                return Set.of();
            }
        };
    }

    /** The owner's constructor or setter may write to an element's fields, which must not reach the live state. */
    private Object shared(@Nullable Object original, Object decoded) {
        return original != null
                        && !Mutability.hasAssignableFields(original)
                        && roundTrip.compare(original, decoded) == null
                ? original
                : decoded;
    }
}
