package io.murmuration.machine.internal;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * The former names of enum constants that have an alias, under which indices keep them. A range is created without a
 * group, so the names belong to the class. They are registered when the aliases are checked, before any fold or query.
 * Thread-safe.
 */
public final class StoredConstants {
    private static final ClassValue<Map<String, String>> NAMES = new ClassValue<>() {
        @Override
        protected Map<String, String> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private StoredConstants() {}

    /** Registers the stored names of an enum's constants. */
    public static void register(Class<?> type, UnaryOperator<String> stored) {
        for (Field field : type.getFields()) {
            String name = field.getName();
            if (field.isEnumConstant() && !stored.apply(name).equals(name)) {
                NAMES.get(type).put(name, stored.apply(name));
            }
        }
    }

    static String nameOf(Enum<?> constant) {
        return NAMES.get(constant.getDeclaringClass()).getOrDefault(constant.name(), constant.name());
    }
}
