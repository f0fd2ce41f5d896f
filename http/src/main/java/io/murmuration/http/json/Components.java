package io.murmuration.http.json;

import io.murmuration.codec.cbor.DataClass;
import io.murmuration.machine.RowCount;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The components of a record or a {@link DataClass}, and the constructor that takes them. */
public record Components(Constructor<?> constructor, List<Part> parts) {
    public static final String REMEDY =
            "Declare a record, or a class with a constructor parameter and a getter for each"
                    + " field, such as a Kotlin data class or a Lombok @Value. Compile a class with -parameters "
                    + "(javac) or -java-parameters (Kotlin).";

    /** Compilers differ in which of the three gets an annotation. */
    record Part(Field field, @Nullable Method getter, Parameter parameter) {
        Stream<Annotation> annotations() {
            return Stream.<@Nullable AnnotatedElement>of(field, field.getAnnotatedType(), getter, parameter)
                    .filter(Objects::nonNull)
                    .flatMap(element -> Stream.of(element.getAnnotations()));
        }

        <A extends Annotation> Optional<A> annotation(Class<A> type) {
            return annotations().filter(type::isInstance).map(type::cast).findFirst();
        }

        @Nullable
        Object valueIn(Object owner) throws ReflectiveOperationException {
            return getter == null ? field.get(owner) : getter.invoke(owner);
        }
    }

    public static boolean exist(Class<?> type) {
        return of(type) != null;
    }

    /** Null also if a class hides a field, which a reply would otherwise reveal. */
    static @Nullable Components of(Class<?> type) {
        if (type.isRecord()) {
            return ofRecord(type);
        }
        DataClass data = DataClass.of(type);
        if (data == null || Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
            return null;
        }
        List<Part> parts = new ArrayList<>();
        for (Field field : data.fields()) {
            Method getter = getterOf(type, field);
            if (getter == null && !Modifier.isPublic(field.getModifiers())) {
                return null;
            }
            parts.add(new Part(field, getter, data.constructor().getParameters()[parts.size()]));
        }
        return new Components(data.constructor(), parts);
    }

    /** Kotlin appends a hash to the name of a getter that returns a value class. */
    private static @Nullable Method getterOf(Class<?> type, Field field) {
        Pattern name = Pattern.compile("(?iu)(get|is)?" + Pattern.quote(field.getName()) + "(-.*)?");
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0
                        && method.getReturnType() == field.getType()
                        && !Modifier.isStatic(method.getModifiers())
                        && name.matcher(method.getName()).matches())
                .min(Comparator.comparing((Method method) -> !method.getName().startsWith("get"))
                        .thenComparing(Method::getName))
                .orElse(null);
    }

    private static Components ofRecord(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        try {
            Constructor<?> canonical = type.getDeclaredConstructor(
                    Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            List<Part> parts = new ArrayList<>();
            for (RecordComponent each : components) {
                parts.add(new Part(
                        type.getDeclaredField(each.getName()),
                        accessorOf(each),
                        canonical.getParameters()[parts.size()]));
            }
            return new Components(canonical, parts);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** {@link RowCount#value} throws for a count that has stopped early, whose JSON says so instead. */
    private static Method accessorOf(RecordComponent component) throws NoSuchMethodException {
        return component.getDeclaringRecord() == RowCount.class
                        && component.getName().equals("value")
                ? RowCount.class.getMethod("atLeast")
                : component.getAccessor();
    }

    /** False if the class's module does not open its package. */
    boolean open() {
        return constructor.trySetAccessible()
                && parts.stream()
                        .allMatch(part -> part.getter() == null || part.getter().trySetAccessible());
    }

    Object create(@Nullable Object[] values) throws ReflectiveOperationException {
        DataClass data = DataClass.of(constructor.getDeclaringClass());
        return data == null ? constructor.newInstance(values) : data.create(values);
    }
}
