package io.murmuration.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.machine.internal.ApplicationErrors;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the values of a feed in the JSON form of replies. It refuses none, because a consumer could never get past
 * that one. Thread-safe.
 */
public final class FeedJson {
    private static final Logger LOG = LoggerFactory.getLogger(FeedJson.class);
    private static final JsonFactory FACTORY = Parsers.json();

    /** Makes the shapes write NaN, the infinities and a null key as strings. */
    static final class Lenient extends JsonGeneratorDelegate {
        Lenient(JsonGenerator target) {
            super(target);
        }
    }

    private final Shape events;
    private final Function<Object, byte[]> stored;

    // Bounded by the types of the state and the events.
    private final Map<Class<?>, Optional<Shape>> states = new ConcurrentHashMap<>();
    private final Set<Class<?>> warned = ConcurrentHashMap.newKeySet();

    /**
     * Throws {@link IllegalArgumentException} if the type of the events has no JSON form.
     *
     * @param stored writes a value that no reply could hold
     */
    public FeedJson(Class<?> type, Function<Object, byte[]> stored) {
        this.events = Shapes.ofReplies().of(Types.of(type), "the event " + type.getSimpleName());
        this.stored = stored;
    }

    public byte[] ofEvent(Object event) {
        return write(events, event);
    }

    public byte[] ofState(Object value) {
        return states.computeIfAbsent(SealedTypes.classOf(value), this::shapeOf)
                .map(shape -> write(shape, value))
                .orElseGet(() -> stored.apply(value));
    }

    private Optional<Shape> shapeOf(Class<?> type) {
        try {
            return Optional.of(Shapes.ofReplies().of(Types.of(type), "the state"));
        } catch (IllegalArgumentException shapeless) {
            warn(type, shapeless);
            return Optional.empty();
        }
    }

    private byte[] write(Shape shape, Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = new Lenient(FACTORY.createGenerator(bytes))) {
            shape.write(value, out);
        } catch (Throwable any) {
            Throwable unwritable = ApplicationErrors.caught(any);
            warn(value.getClass(), unwritable);
            return stored.apply(value);
        }
        return bytes.toByteArray();
    }

    private void warn(Class<?> type, Throwable why) {
        if (warned.add(type)) {
            LOG.warn("A feed sends values in the JSON form of exports ({}) class={}", why, type.getName());
        }
    }

    /** The name of a value's class, as in the field {@code type} of a sealed interface. */
    public static String typeOf(Object value) {
        return SealedTypes.name(SealedTypes.classOf(value));
    }
}
