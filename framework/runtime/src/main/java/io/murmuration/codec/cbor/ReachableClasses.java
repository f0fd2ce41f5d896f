package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the application's classes that a value of a type may contain. It follows fields and not Jackson's properties,
 * so it also looks behind custom serializers, and may find more than is written. Not thread-safe.
 */
public final class ReachableClasses {
    private static final Set<Class<?>> VIEWS = Set.of(Iterable.class, Collection.class, SequencedCollection.class);

    private final Set<Class<?>> found = new LinkedHashSet<>();
    private final Set<JavaType> visited = new HashSet<>();

    private final Deque<Class<?>> unexplored = new ArrayDeque<>();

    private ReachableClasses() {}

    /** The classes outside the JDK, including the type's own. */
    public static Set<Class<?>> from(JavaType type) {
        return walk(type).found;
    }

    /** Whether a value of the type may contain a float or a double. */
    public static boolean includeFloats(JavaType type) {
        Set<Class<?>> floats = Set.of(float.class, double.class, Float.class, Double.class);
        return walk(type).visited.stream().map(JavaType::getRawClass).anyMatch(floats::contains);
    }

    /** Whether a value of the type may contain a map, including the objects of a JSON tree. */
    public static boolean includeMaps(JavaType type) {
        return walk(type).visited.stream()
                .anyMatch(each -> each.isMapLikeType() || each.isTypeOrSubTypeOf(JsonNode.class));
    }

    /** Whether a value of the type may contain a view such as {@code map.values()}, which is decoded as a list. */
    public static boolean includeViews(JavaType type) {
        return walk(type).visited.stream().map(JavaType::getRawClass).anyMatch(VIEWS::contains);
    }

    /** Whether a value of the type may contain one whose class or precision only the tagged encoding preserves. */
    static boolean includeInexact(JavaType type) {
        Set<Class<?>> inexact = Set.of(Object.class, Number.class, Date.class, Calendar.class, Path.class);
        return walk(type).visited.stream().map(JavaType::getRawClass).anyMatch(inexact::contains);
    }

    private static ReachableClasses walk(JavaType type) {
        ReachableClasses walk = new ReachableClasses();
        walk.visit(type);
        while (!walk.unexplored.isEmpty()) {
            walk.explore(walk.unexplored.remove());
        }
        return walk;
    }

    private void visit(JavaType type) {
        if (!visited.add(type)) {
            return;
        }
        type.getBindings().getTypeParameters().forEach(this::visit);
        Stream.ofNullable(type.getKeyType()).forEach(this::visit);
        Stream.ofNullable(type.getContentType()).forEach(this::visit);
        visit(type.getRawClass());
    }

    private void visit(Class<?> type) {
        if (!type.isArray() && !InstanceFields.isJdk(type) && found.add(type) && !type.isEnum()) {
            unexplored.add(type);
        }
    }

    /** Visits the implementations that Jackson's annotations name. */
    private void visitAnnotated(AnnotatedElement element) {
        JsonSubTypes subtypes = element.getAnnotation(JsonSubTypes.class);
        if (subtypes != null) {
            Stream.of(subtypes.value()).forEach(each -> visit(each.value()));
        }
        JsonDeserialize target = element.getAnnotation(JsonDeserialize.class);
        if (target != null) {
            Stream.<Class<?>>of(target.as(), target.keyAs(), target.contentAs()).forEach(this::visit);
        }
    }

    private void explore(Class<?> type) {
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(this::visit);
        }
        visitAnnotated(type);
        try {
            TypeFactory factory = TypeFactory.defaultInstance();
            JavaType owner = factory.constructType(type);
            for (Field field : InstanceFields.of(type).readable()) {
                if (!Modifier.isTransient(field.getModifiers()) && ReleasedRecords.isHashed(type, field.getName())) {
                    JavaType declaring = owner.findSuperType(field.getDeclaringClass());
                    visit(factory.resolveMemberType(field.getGenericType(), declaring.getBindings()));
                    visitAnnotated(field);
                }
            }
        } catch (LinkageError | TypeNotPresentException | IllegalArgumentException unresolvable) {
            // For example, an optional dependency is missing. Jackson cannot decode such a field either.
        }
    }
}
