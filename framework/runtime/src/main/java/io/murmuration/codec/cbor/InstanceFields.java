package io.murmuration.codec.cbor;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the instance fields of application classes by reflection. Thread-safe. */
public final class InstanceFields {

    private static final ClassValue<InstanceFields> BY_CLASS = new ClassValue<>() {
        @Override
        protected InstanceFields computeValue(Class<?> type) {
            return new InstanceFields(type);
        }
    };

    private final List<Field> fields = new ArrayList<>();
    private boolean complete = true;
    private boolean allFinal = true;

    private InstanceFields(Class<?> type) {
        for (Class<?> at = type; at != null; at = at.getSuperclass()) {
            for (Field field : at.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) || ReleasedRecords.mayBeLost(at, field.getName())) {
                    continue;
                }
                if (isJdk(at) || !field.trySetAccessible()) {
                    complete = false;
                } else {
                    fields.add(field);
                    allFinal &= Modifier.isFinal(field.getModifiers());
                }
            }
        }
    }

    public static InstanceFields of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    @SuppressWarnings("ReferenceEquality") // class loaders have no other equality
    public static boolean isJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader == ClassLoader.getPlatformClassLoader();
    }

    public static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible, but cannot be read.", e);
        }
    }

    /** The fields that can be read. Not to be modified. */
    public List<Field> readable() {
        return fields;
    }

    /** Whether all fields are readable. Those that a JDK class declares are not. */
    public boolean isComplete() {
        return complete;
    }

    /** Whether all readable fields are final. */
    boolean areFinal() {
        return allFinal;
    }
}
