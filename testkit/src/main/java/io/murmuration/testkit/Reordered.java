package io.murmuration.testkit;

import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies a value so that its hash collections iterate in reverse. This imitates another node, where a {@code HashMap}
 * may have been filled in a different order and {@code Map.of} has a different random order. Has no side effects.
 *
 * <p>It descends into records, lists, sets, maps and entities. Collections with a defined order keep it. Classes that
 * are not records, and collections wrapped by {@link Collections#unmodifiableMap} and similar methods, are left
 * unchanged.
 */
public final class Reordered {
    /** The JDK uses one class for small instances and another for the rest. */
    private static final Set<Class<?>> IMMUTABLE_MAPS =
            Set.of(Map.of(1, 1).getClass(), Map.of(1, 1, 2, 2).getClass());

    private static final Set<Class<?>> IMMUTABLE_SETS =
            Set.of(Set.of(1).getClass(), Set.of(1, 2, 3).getClass());

    /** The JDK creates the components and their accessors anew for each call. */
    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private final Consumer<RecordComponent> pinned;

    private Reordered(Consumer<RecordComponent> pinned) {
        this.pinned = pinned;
    }

    /**
     * Reverses the iteration order of a value's hash collections.
     *
     * @param value a state, a command or a part of one
     * @return an equal value; the same object if it contains nothing to reorder
     */
    public static Object of(Object value) {
        return of(value, component -> {});
    }

    /** Also names each component whose order the record's constructor sets back to that of this JVM. */
    static Object of(Object value, Consumer<RecordComponent> pinned) {
        return new Reordered(pinned).reordered(value);
    }

    private Object reordered(Object value) {
        if (value instanceof EntityState<?> entities) {
            return entities(entities);
        }
        if (value instanceof Record) {
            return record(value);
        }
        if (value.getClass() == HashMap.class) {
            return backwards((Map<?, ?>) value);
        }
        if (IMMUTABLE_MAPS.contains(value.getClass())) {
            return Collections.unmodifiableMap(backwards((Map<?, ?>) value));
        }
        if (value.getClass() == HashSet.class) {
            return backwards((Set<?>) value);
        }
        if (IMMUTABLE_SETS.contains(value.getClass())) {
            return Collections.unmodifiableSet(backwards((Set<?>) value));
        }
        return value instanceof List<?> list && isJustAList(list.getClass()) ? list(list) : value;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged value is the same object
    private Object entities(EntityState<?> state) {
        EntityState<?> result = state;
        for (Cells.Cell each : KitEntities.valuesOf(state)) {
            Object value = each.value();
            Object other = reordered(value);
            if (other != value) {
                result = result.with(((Cells) result.table()).with(each, other, 1));
            }
        }
        return result;
    }

    /** Other list classes cannot be replaced by an ArrayList, because a component may declare them. */
    private static boolean isJustAList(Class<?> type) {
        return type == ArrayList.class
                || (type.getPackageName().equals("java.util") && !Modifier.isPublic(type.getModifiers()));
    }

    /** A {@link LinkedHashMap} is a {@link HashMap}, so it fits wherever one is declared. */
    private Map<Object, Object> backwards(Map<?, ?> map) {
        List<Map.Entry<?, ?>> entries = new ArrayList<>(map.entrySet());
        Collections.reverse(entries);
        Map<Object, Object> result = new LinkedHashMap<>();
        for (Map.Entry<?, ?> entry : entries) {
            Object value = entry.getValue();
            result.put(entry.getKey(), value == null ? null : reordered(value));
        }
        return result;
    }

    private static Set<Object> backwards(Set<?> set) {
        List<Object> elements = new ArrayList<>(set);
        Collections.reverse(elements);
        return new LinkedHashSet<>(elements);
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged value is the same object
    private Object list(List<?> list) {
        List<Object> elements = new ArrayList<>();
        boolean changed = false;
        for (Object element : list) {
            Object other = element == null ? null : reordered(element);
            changed |= other != element;
            elements.add(other);
        }
        return changed ? elements : list;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged value is the same object
    private Object record(Object value) {
        RecordComponent[] components = COMPONENTS.get(value.getClass());
        try {
            @Nullable Object[] parts = new @Nullable Object[components.length];
            boolean changed = false;
            for (int at = 0; at < parts.length; at++) {
                components[at].getAccessor().setAccessible(true);
                Object part = components[at].getAccessor().invoke(value);
                parts[at] = part == null ? null : reordered(part);
                changed |= parts[at] != part;
            }
            if (!changed) {
                return value;
            }
            Constructor<?> canonical = value.getClass()
                    .getDeclaredConstructor(Arrays.stream(components)
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new));
            canonical.setAccessible(true);
            Object copy = canonical.newInstance(parts);
            for (RecordComponent component : components) {
                Object part = component.getAccessor().invoke(copy);
                if (part != null
                        && (IMMUTABLE_MAPS.contains(part.getClass()) || IMMUTABLE_SETS.contains(part.getClass()))) {
                    pinned.accept(component);
                }
            }
            return copy;
        } catch (ReflectiveOperationException | RuntimeException closed) {
            // A module that is closed to reflection, or a constructor that requires another collection type.
            return value;
        }
    }
}
