package io.murmuration.testkit;

import io.murmuration.machine.internal.EntityState;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts of a value that are compared by identity: arrays, and objects without their own {@code equals}. Such
 * a part makes values with the same contents unequal, so a deterministic state machine can appear to diverge. Searches
 * records, collections, maps and optionals. Has no side effects.
 */
public final class Incomparable {
    private Incomparable() {}

    /**
     * Describes the first part of a value that is compared by identity.
     *
     * @param value a state, a command, a reply or a part of one
     * @return a sentence with the part's type and the remedy; empty if there is no such part
     */
    public static String say(@Nullable Object value) {
        Class<?> type = value == null ? null : in(value);
        if (type == null) {
            return "";
        }
        return type.isArray()
                ? type.getTypeName() + " is compared by identity: give the record that holds it an equals and a"
                        + " hashCode that compare its contents (java.util.Arrays), or use a List."
                : type.getTypeName() + " has no equals and hashCode of its own; make it a record.";
    }

    private static @Nullable Class<?> in(Object value) {
        if (value instanceof EntityState<?>) {
            return first(KitEntities.of(value).values());
        }
        if (value instanceof Collection<?> elements) {
            return first(elements);
        }
        if (value instanceof Map<?, ?> map) {
            Class<?> found = first(map.keySet());
            return found == null ? first(map.values()) : found;
        }
        if (value instanceof Optional<?> optional) {
            return optional.isPresent() ? in(optional.get()) : null;
        }
        Class<?> type = value.getClass();
        if (!type.isRecord() || !comparesItsComponents(type)) {
            return comparesContents(type) ? null : type;
        }
        List<Object> parts = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Object part = part(component, value);
            if (part != null) {
                parts.add(part);
            }
        }
        return first(parts);
    }

    private static @Nullable Class<?> first(Collection<?> parts) {
        for (Object part : parts) {
            Class<?> found = part == null ? null : in(part);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static @Nullable Object part(RecordComponent component, Object record) {
        try {
            component.getAccessor().setAccessible(true);
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException | RuntimeException closed) {
            // A module that is closed to reflection, or an accessor that throws.
            return null;
        }
    }

    /** The equals that javac generates for a record is final. A handwritten one usually is not, and is trusted. */
    private static boolean comparesItsComponents(Class<?> type) {
        try {
            return Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers());
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("Every class has equals.", e);
        }
    }

    private static boolean comparesContents(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getName().equals("equals")
                        || (method.getName().equals("hashCode") && method.getParameterCount() == 0))
                .noneMatch(method -> method.getDeclaringClass() == Object.class);
    }
}
