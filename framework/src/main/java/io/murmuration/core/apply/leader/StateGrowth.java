package io.murmuration.core.apply.leader;

import io.murmuration.machine.spi.StateWrapper;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Estimates whether a fold has enlarged a plain state. Encoding the state for each command would take too long, so it
 * compares the two versions and skips what they share. What it cannot compare counts as unchanged.
 */
final class StateGrowth {

    private static final long ELEMENT_BYTES = 256;
    private static final int DEPTH_MAX = 32;

    /** A placement map must stay writable, so that shards can move off a full node. */
    private static final String PLACEMENT = "io.murmuration.sharding.placement.";

    /** Bounds the time for one command. */
    private int stepsLeft = 20_000;

    private StateGrowth() {}

    /** Returns a rough number of bytes, which is negative if the state has shrunk. */
    static long between(@Nullable Object before, @Nullable Object after) {
        return after != null && after.getClass().getName().startsWith(PLACEMENT)
                ? 0
                : new StateGrowth().of(before, after, 0);
    }

    @SuppressWarnings("ReferenceEquality") // a shared part is unchanged
    private long of(@Nullable Object before, @Nullable Object after, int depth) {
        if (--stepsLeft < 0 || before == after || depth > DEPTH_MAX) {
            return 0;
        } else if (before == null || after == null) {
            return before == null ? ELEMENT_BYTES : -ELEMENT_BYTES;
        } else if (before instanceof StateWrapper<?> old && after instanceof StateWrapper<?> next) {
            return of(old.content(), next.content(), depth + 1);
        } else if (before instanceof Optional<?> old && after instanceof Optional<?> next) {
            return of(old.orElse(null), next.orElse(null), depth + 1);
        } else if (before instanceof String old && after instanceof String next) {
            return (long) next.length() - old.length();
        } else if (before instanceof Map<?, ?> old && after instanceof Map<?, ?> next) {
            return ofValues(old, next, depth);
        } else if (before instanceof Collection<?> old && after instanceof Collection<?> next) {
            return ofElements(old, next, depth);
        }
        return before instanceof Record && before.getClass() == after.getClass() ? ofFields(before, after, depth) : 0;
    }

    private long ofValues(Map<?, ?> before, Map<?, ?> after, int depth) {
        if (before.size() != after.size() || before.size() > stepsLeft) {
            return ELEMENT_BYTES * (after.size() - before.size());
        }
        long bytes = 0;
        for (Map.Entry<?, ?> entry : after.entrySet()) {
            Object old = before.get(entry.getKey());
            bytes += old == null ? 0 : of(old, entry.getValue(), depth + 1);
        }
        return bytes;
    }

    /** The differences add up in any order, but only if all elements are compared. */
    private long ofElements(Collection<?> before, Collection<?> after, int depth) {
        if (before.size() != after.size() || before.size() > stepsLeft) {
            return ELEMENT_BYTES * (after.size() - before.size());
        }
        long bytes = 0;
        for (Iterator<?> old = before.iterator(), next = after.iterator(); old.hasNext(); ) {
            bytes += of(old.next(), next.next(), depth + 1);
        }
        return stepsLeft < 0 ? 0 : bytes;
    }

    private long ofFields(Object before, Object after, int depth) {
        long bytes = 0;
        for (Field field : before.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                try {
                    bytes += of(field.get(before), field.get(after), depth + 1);
                } catch (IllegalAccessException impossible) {
                    throw new IllegalStateException(impossible);
                }
            }
        }
        return bytes;
    }
}
