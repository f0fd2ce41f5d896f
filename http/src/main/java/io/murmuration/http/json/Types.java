package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.classmate.TypeResolver;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;

/** Resolves generic types with ClassMate, to a form that is equal for equal types. */
public final class Types {
    private static final TypeResolver RESOLVER = new TypeResolver();

    private Types() {}

    public static ResolvedType of(Class<?> type) {
        return RESOLVER.resolve(type);
    }

    /**
     * The argument that a class gives to a generic interface; Object if it gives none, and empty if it is unrelated.
     */
    public static Optional<ResolvedType> argument(Class<?> type, Class<?> generic) {
        return generic.isAssignableFrom(type) ? Optional.of(argument(of(type), generic, 0)) : Optional.empty();
    }

    static ResolvedType argument(ResolvedType type, Class<?> generic, int position) {
        List<ResolvedType> arguments = type.typeParametersFor(generic);
        return arguments.isEmpty() ? of(Object.class) : normal(arguments.get(position));
    }

    /** The type of a member that {@code owner} declares. */
    static ResolvedType within(ResolvedType owner, Type declared) {
        return normal(RESOLVER.resolve(owner.getTypeBindings(), declared));
    }

    static ResolvedType member(ResolvedType family, Class<?> member) {
        return member.getTypeParameters().length == 0 ? of(member) : normal(RESOLVER.resolveSubtype(family, member));
    }

    /**
     * Replaces the placeholders that stand for a class in its own supertypes, as in {@code A implements Command<A>}.
     */
    static ResolvedType normal(ResolvedType type) {
        return type.isArray()
                ? RESOLVER.arrayType(normal(type.getArrayElementType()))
                : RESOLVER.resolve(
                        type.getErasedType(),
                        type.getTypeParameters().stream().map(Types::normal).toArray(Type[]::new));
    }
}
