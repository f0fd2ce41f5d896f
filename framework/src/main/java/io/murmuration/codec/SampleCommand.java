package io.murmuration.codec;

import com.fasterxml.jackson.databind.type.TypeFactory;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Builds commands with which to try out a key function. Their values differ from each other.
 *
 * @param position which of the command's scalars holds the key, from 0
 */
public record SampleCommand(Class<?> type, int position) {
    /** Returns null if the type has no such scalar, or rejects the values. */
    public @Nullable Object with(String key) {
        TypeFactory types = TypeFactory.defaultInstance();
        int[] seen = {0};
        try {
            Object sample = new SampleValues(types, scalar -> seen[0]++ == position ? inPlaceOf(scalar, key) : scalar)
                    .of(types.constructType(type));
            return seen[0] > position ? sample : null;
        } catch (SampleValues.NoSample rejected) {
            return null;
        }
    }

    private static Object inPlaceOf(Object scalar, String key) {
        try {
            if (scalar instanceof Long) {
                return Long.valueOf(key);
            } else if (scalar instanceof Integer) {
                return Integer.valueOf(key);
            }
            return scalar instanceof UUID ? UUID.fromString(key) : scalar instanceof String ? key : scalar;
        } catch (IllegalArgumentException otherType) {
            return scalar;
        }
    }
}
