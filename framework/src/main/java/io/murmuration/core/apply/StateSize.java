package io.murmuration.core.apply;

import io.murmuration.machine.internal.LoggedWrapper;
import io.murmuration.machine.spi.StateWrapper;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the stored size of a plain state by visiting all its values. Unlike an encoding, it copies nothing, and
 * gives all numbers and constants one size, so that counting up is no growth. Not thread-safe.
 */
public final class StateSize {

    private static final int VALUE_BYTES = 4;
    private static final int OBJECT_BYTES = 48;

    /** A deeper state may have cycles, so it is measured again with each object counted once. */
    private static final int DEPTH_MAX = 200;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> at = type; at != null && holdsData(at); at = at.getSuperclass()) {
                for (Field field : at.getDeclaredFields()) {
                    if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                            && field.trySetAccessible()) {
                        fields.add(field);
                    }
                }
            }
            return fields;
        }
    };

    private final @Nullable Object state;
    private final ArrayDeque<Iterator<?>> path = new ArrayDeque<>();
    private @Nullable Set<Object> seen;
    private long bytes;
    private long values;

    /** Begins a measurement, which {@link #advance} performs. */
    public StateSize(@Nullable Object state) {
        this.state = state;
        enter(state);
    }

    public static StateSize of(@Nullable Object state) {
        StateSize size = new StateSize(state);
        size.advance(Long.MAX_VALUE);
        return size;
    }

    /** Returns whether the measurement is complete. */
    public boolean advance(long steps) {
        for (long step = 0; step < steps && !path.isEmpty(); step++) {
            try {
                if (path.element().hasNext()) {
                    visit(path.element().next());
                } else {
                    path.pop();
                }
            } catch (RuntimeException | IllegalAccessException unreadable) {
                // An application's collection that fails must not stop the replica.
                path.pop();
            }
            if (seen == null && path.size() > DEPTH_MAX) {
                seen = Collections.newSetFromMap(new IdentityHashMap<>());
                bytes = 0;
                values = 0;
                path.clear();
                enter(state);
            }
        }
        return path.isEmpty();
    }

    public long bytes() {
        return bytes;
    }

    public long values() {
        return values;
    }

    /** The heap that it takes to encode the state and to decode a copy. */
    public long copyBytes() {
        return 3 * bytes + OBJECT_BYTES * values;
    }

    private void visit(@Nullable Object value) throws IllegalAccessException {
        values++;
        bytes += VALUE_BYTES;
        if (value instanceof String text) {
            bytes += text.length();
        } else if (value instanceof BigInteger number) {
            bytes += number.bitLength() / 128 * 16L;
        } else if (value instanceof BigDecimal number) {
            enter(number.unscaledValue());
        } else if (value != null
                && !(value instanceof Number || value instanceof Enum<?>)
                && (seen == null || seen.add(value))) {
            visitParts(value);
        }
    }

    private void visitParts(Object value) throws IllegalAccessException {
        if (value instanceof StateWrapper<?> wrapper && value instanceof LoggedWrapper) {
            // A deletion may enlarge a shard's bookkeeping.
            enter(wrapper.content());
        } else if (value instanceof Map<?, ?> map) {
            path.push(map.keySet().iterator());
            path.push(map.values().iterator());
        } else if (value instanceof Collection<?> elements) {
            path.push(elements.iterator());
        } else if (value instanceof Object[] elements) {
            path.push(Arrays.asList(elements).iterator());
        } else if (value.getClass().isArray()) {
            bytes += (long) Array.getLength(value) * (value instanceof byte[] ? 1 : VALUE_BYTES);
        } else if (value instanceof Optional<?> optional) {
            enter(optional.orElse(null));
        } else if (value instanceof Map.Entry<?, ?> entry) {
            enter(entry.getKey());
            enter(entry.getValue());
        } else if (value instanceof CharSequence text) {
            bytes += text.length();
        } else if (value instanceof BitSet bits) {
            bytes += bits.length() / Byte.SIZE;
        } else if (value instanceof Buffer buffer) {
            bytes += buffer.limit();
        } else {
            List<@Nullable Object> parts = new ArrayList<>();
            for (Field field : FIELDS.get(value.getClass())) {
                bytes += field.getName().length();
                parts.add(field.get(value));
            }
            path.push(parts.iterator());
        }
    }

    private void enter(@Nullable Object value) {
        path.push(Collections.singleton(value).iterator());
    }

    /** The JDK's fields are closed, and those of an actor reference lead to its whole system. */
    private static boolean holdsData(Class<?> type) {
        String name = type.getName();
        return !name.startsWith("java.") && (!name.startsWith("org.apache.pekko.") || name.contains("ByteString"));
    }
}
