package io.murmuration.machine;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the type argument that a class gives to a generic interface. */
final class TypeArguments {
    private TypeArguments() {}

    /** The raw class of the argument; null if the class does not implement the interface or leaves it raw. */
    static @Nullable Class<?> of(Class<?> type, Class<?> generic) {
        Type found = find(type, generic);
        Type raw = found instanceof ParameterizedType parameterized ? parameterized.getRawType() : found;
        return raw instanceof Class<?> known ? known : null;
    }

    private static @Nullable Type find(Class<?> type, Class<?> generic) {
        if (type == generic) {
            return generic.getTypeParameters()[0];
        }
        List<Type> parents = new ArrayList<>(List.of(type.getGenericInterfaces()));
        if (type.getGenericSuperclass() != null) {
            parents.add(type.getGenericSuperclass());
        }
        for (Type parent : parents) {
            Type found = null;
            if (parent instanceof ParameterizedType bound && bound.getRawType() instanceof Class<?> raw) {
                found = find(raw, generic);
                int position = found == null
                        ? -1
                        : List.<Type>of(raw.getTypeParameters()).indexOf(found);
                found = position < 0 ? found : bound.getActualTypeArguments()[position];
            } else if (parent instanceof Class<?> raw) {
                found = find(raw, generic);
            }
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
