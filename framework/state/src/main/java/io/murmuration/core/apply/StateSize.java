package io.murmuration.core.apply;

import io.murmuration.machine.internal.LoggedWrapper;
import io.murmuration.machine.spi.StateWrapper;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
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

    private final @Nullable Object state;
    private final ArrayDeque<Iterator<?>> path = new ArrayDeque<>();
    private @Nullable Set<Object> seen;
    private final Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The length of the path from which each object counts once, because it may be stored as a reference. */
    private int sharedFrom = Integer.MAX_VALUE;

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
                shared.clear();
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
        sharedFrom = path.size() < sharedFrom ? Integer.MAX_VALUE : sharedFrom;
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
                && (seen == null || seen.add(value))
                && !isRepeated(value)) {
            visitParts(value);
        }
    }

    private boolean isRepeated(Object value) {
        if (StoredFields.of(value.getClass()).mayShare()) {
            sharedFrom = Math.min(sharedFrom, path.size() + 1);
        }
        return sharedFrom != Integer.MAX_VALUE && !shared.add(value);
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
            for (Field field : StoredFields.of(value.getClass()).fields()) {
                bytes += field.getName().length();
                parts.add(field.get(value));
            }
            path.push(parts.iterator());
        }
    }

    private void enter(@Nullable Object value) {
        path.push(Collections.singleton(value).iterator());
    }
}
