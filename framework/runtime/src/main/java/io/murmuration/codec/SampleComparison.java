package io.murmuration.codec;

import io.murmuration.codec.cbor.ReleasedRecords;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares a sample value with its decoded copy. Records and collections are compared part by part, since a record that
 * holds an array does not equal its copy.
 */
public final class SampleComparison {
    private SampleComparison() {}

    /**
     * Finds the first difference.
     *
     * @param path the name of the value in the result
     * @return a phrase that names the part that differs, or null if none does
     */
    @SuppressWarnings("ReferenceEquality") // these values are equal only if they are the same
    static @Nullable String difference(String path, @Nullable Object before, @Nullable Object after) {
        if (before == null || after == null) {
            return before == after ? null : describe(path, before, after);
        }
        if (before.equals(after)) {
            return null;
        }
        if (before.getClass().isArray() && before.getClass().equals(after.getClass())) {
            return ofArrays(path, before, after);
        }
        if (before instanceof Optional<?> one && after instanceof Optional<?> other) {
            return difference(path, one.orElse(null), other.orElse(null));
        }
        if (before instanceof List<?> one && after instanceof List<?> other && one.size() == other.size()) {
            return ofElements(path, one.iterator(), other.iterator());
        }
        if (before instanceof Map<?, ?> one
                && after instanceof Map<?, ?> other
                && one.keySet().equals(other.keySet())) {
            return ofMaps(path, one, other);
        }
        if (before.getClass().isRecord() && before.getClass().equals(after.getClass())) {
            return ofRecords(path, before, after);
        }
        boolean byIdentity = before.getClass().equals(after.getClass()) && !hasEquals(before.getClass());
        return byIdentity ? null : describe(path, before, after);
    }

    private static @Nullable String ofArrays(String path, Object before, Object after) {
        int length = Array.getLength(before);
        String found = length == Array.getLength(after) ? null : describe(path, before, after);
        for (int i = 0; i < length && found == null; i++) {
            found = difference(path + "[" + i + "]", Array.get(before, i), Array.get(after, i));
        }
        return found;
    }

    private static @Nullable String ofElements(String path, Iterator<?> before, Iterator<?> after) {
        String found = null;
        for (int i = 0; before.hasNext() && found == null; i++) {
            found = difference(path + "[" + i + "]", before.next(), after.next());
        }
        return found;
    }

    private static @Nullable String ofMaps(String path, Map<?, ?> before, Map<?, ?> after) {
        String found = null;
        Iterator<?> keys = before.keySet().iterator();
        while (keys.hasNext() && found == null) {
            Object key = keys.next();
            found = difference(path + "[" + key + "]", before.get(key), after.get(key));
        }
        return found;
    }

    private static @Nullable String ofRecords(String path, Object before, Object after) {
        String found = null;
        RecordComponent[] components = before.getClass().getRecordComponents();
        for (int i = 0; i < components.length && found == null; i++) {
            Method accessor = ReleasedRecords.accessorOf(components[i]);
            try {
                accessor.setAccessible(true);
                found = difference(
                        path + "." + components[i].getName(), accessor.invoke(before), accessor.invoke(after));
            } catch (ReflectiveOperationException e) {
                found = path + "." + components[i].getName() + " cannot be read: " + e;
            }
        }
        // If all components match, ignore equals: it may be overridden, or compare an array by identity.
        return found;
    }

    public static boolean hasEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            return false;
        }
    }

    private static String describe(String path, @Nullable Object before, @Nullable Object after) {
        if (before != null
                && after != null
                && before.getClass() != after.getClass()
                && before.toString().equals(after.toString())) {
            return path + " was a " + before.getClass().getTypeName() + " and came back as a "
                    + after.getClass().getTypeName() + ", which it does not equal";
        }
        return path + " was " + before + " and came back as " + after;
    }
}
