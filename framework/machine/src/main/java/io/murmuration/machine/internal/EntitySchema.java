package io.murmuration.machine.internal;

import io.murmuration.machine.Keys;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a machine of entities has declared.
 *
 * @param initial stands for an entity that does not exist
 * @param commands the sealed interface of all commands
 * @param commandKey names a command's entity
 * @param queryKeys the key function of each query type that reads one entity
 * @param <E> the type of an entity
 */
public record EntitySchema<E>(
        E initial,
        Class<?> commands,
        Function<Object, String> commandKey,
        Map<Class<?>, Function<Object, String>> queryKeys) {
    /** Copies the map. */
    public EntitySchema {
        queryKeys = Map.copyOf(queryKeys);
    }

    /**
     * {@return the key of a command's entity, or null if that key is invalid}
     *
     * @param command a command of the machine
     */
    public @Nullable String keyOf(Object command) {
        String key = commandKey.apply(command);
        return Keys.isValid(key) ? key : null;
    }
}
