package io.murmuration.codec.cbor;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A class that is built like a record, such as Kotlin's data classes and Lombok's values: one constructor has a
 * parameter with the name and type of each field. A Kotlin object counts too.
 *
 * @param fields in the order of the constructor's parameters
 * @param singleton the static field that holds a Kotlin object
 */
public record DataClass(
        Constructor<?> constructor,
        List<Field> fields,
        @Nullable Field singleton) {
    private static final ClassValue<Optional<DataClass>> BY_CLASS = new ClassValue<>() {
        @Override
        protected Optional<DataClass> computeValue(Class<?> type) {
            try {
                return find(type);
            } catch (LinkageError optionalDependencyIsMissing) {
                return Optional.empty();
            }
        }
    };

    /** Null for any other class, and for a record. */
    public static @Nullable DataClass of(Class<?> type) {
        return BY_CLASS.get(type).orElse(null);
    }

    public static boolean isKotlin(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
    }

    private static Optional<DataClass> find(Class<?> type) {
        if (type.isRecord()
                || InstanceFields.isJdk(type)
                || Modifier.isAbstract(type.getModifiers())
                || !InstanceFields.of(type).isComplete()) {
            return Optional.empty();
        }
        List<Field> all = InstanceFields.of(type).readable().stream()
                .filter(field -> !Modifier.isTransient(field.getModifiers()))
                .toList();
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            List<Field> fields = Stream.of(constructor.getParameters())
                    .flatMap(parameter ->
                            all.stream().filter(field -> sets(parameter, field)).limit(1))
                    .toList();
            if (fields.size() == all.size()
                    && fields.size() == constructor.getParameterCount()
                    && constructor.trySetAccessible()) {
                return Optional.of(new DataClass(constructor, fields, all.isEmpty() ? singletonOf(type) : null));
            }
        }
        return Optional.empty();
    }

    private static boolean sets(Parameter parameter, Field field) {
        return !field.isSynthetic()
                && field.getName().equals(parameter.getName())
                && field.getType() == parameter.getType();
    }

    /** The field that holds a Kotlin object; null for any other class. */
    public static @Nullable Field singletonOf(Class<?> type) {
        return (isKotlin(type) ? Stream.of(type.getFields()) : Stream.<Field>empty())
                .filter(field -> field.getName().equals("INSTANCE") && field.getType() == type)
                .filter(Field::trySetAccessible)
                .findFirst()
                .orElse(null);
    }

    /** Calls the constructor, but never makes a second instance of a Kotlin object. */
    public Object create(@Nullable Object[] values) throws ReflectiveOperationException {
        return singleton == null ? constructor.newInstance(values) : singleton.get(null);
    }

    /**
     * Whether toString gives {@code Name(field=...)}. The class file tells, because a constructor may refuse a sample.
     */
    boolean hasGeneratedText() {
        Class<?> type = constructor.getDeclaringClass();
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file != null
                    && !fields.isEmpty()
                    && new String(file.readAllBytes(), StandardCharsets.UTF_8)
                            .contains(type.getSimpleName() + "(" + fields.get(0).getName() + "=");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
