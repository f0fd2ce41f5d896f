package io.murmuration.machine.internal;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Meta;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a machine has declared with {@code EntityBuilder#calling}.
 *
 * @param commands the {@link Fold} of each command
 * @param queries the {@link KeyedQuery} or {@link PageQuery} of each query
 */
public record CallTargets(Map<Class<?>, Object> commands, Map<Class<?>, Object> queries) {
    static final CallTargets NONE = new CallTargets(Map.of(), Map.of());

    /** The fold of an entity, as another one calls it. */
    public interface Fold {
        /** Returns the state of all entities, and the actions of this fold and of those that it has called. */
        Applied<?, ?> call(EntityState<?> state, Kind kind, String key, Object command, Meta meta, Calls caller);
    }

    /** Selects the declared types from all folds and query functions. */
    public static CallTargets of(List<Class<?>> declared, Map<Class<?>, ?> folds, Map<Class<?>, ?> functions) {
        for (Class<?> type : declared) {
            if (select(List.of(type), folds).isEmpty()
                    && select(List.of(type), functions).isEmpty()) {
                throw new IllegalArgumentException("No kind has a fold or a query function for " + type.getSimpleName()
                        + ", so it cannot be called. Register it, or add its .kind(...).");
            }
        }
        return new CallTargets(select(declared, folds), select(declared, functions));
    }

    private static Map<Class<?>, Object> select(List<Class<?>> declared, Map<Class<?>, ?> all) {
        Map<Class<?>, Object> selected = new HashMap<>(all);
        selected.keySet().removeIf(type -> declared.stream().noneMatch(family -> family.isAssignableFrom(type)));
        return Map.copyOf(selected);
    }

    /** The class under which a command or query is registered. */
    public static Class<?> typeOf(Object request) {
        return request instanceof Enum<?> constant ? constant.getDeclaringClass() : request.getClass();
    }

    Fold foldOf(Object command) {
        return (Fold) declared(commands, command);
    }

    Object functionOf(Object query) {
        return declared(queries, query);
    }

    private static Object declared(Map<Class<?>, Object> known, Object request) {
        Object found = known.get(typeOf(request));
        if (found == null) {
            String name = typeOf(request).getSimpleName();
            throw Refusals.of("The call of " + name + " is not declared; add .calling(" + name + ".class).");
        }
        return found;
    }
}
