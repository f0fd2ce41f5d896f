package io.murmuration.actor.codec;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import io.murmuration.actor.cbor.InstanceFields;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.actor.cbor.SealedTypes;
import io.murmuration.core.model.Codec;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names the parts of types that another version of the application may lack; see {@link Codec#typeParts}. */
final class TypeParts {

    private TypeParts() {}

    /** The constants, permitted classes and components of these types. */
    static Set<String> declaredBy(Collection<Class<?>> types) {
        Set<String> parts = new HashSet<>();
        for (Class<?> type : types) {
            List<String> names = new ArrayList<>();
            if (hasJacksonAnnotations(type)) {
                continue;
            }
            if (type.isEnum()) {
                Stream.of(type.getEnumConstants()).forEach(constant -> names.add(((Enum<?>) constant).name()));
            } else if (SealedTypes.isFamily(type)) {
                SealedTypes.members(type).forEach(member -> names.add(SealedTypes.name(member)));
            } else if (type.isRecord()) {
                Stream.of(type.getRecordComponents()).forEach(component -> names.add(component.getName()));
            } else {
                continue;
            }
            parts.add(name(type, ""));
            names.forEach(part -> parts.add(name(type, part)));
        }
        return Set.copyOf(parts);
    }

    /** Annotations may rename parts or ignore unknown ones, so their Java names say nothing about the bytes. */
    private static boolean hasJacksonAnnotations(Class<?> type) {
        return !InstanceFields.isJdk(type)
                && Stream.<AnnotatedElement>concat(Stream.of(type), Stream.of(type.getDeclaredFields()))
                        .flatMap(element -> Stream.of(element.getAnnotations()))
                        .anyMatch(
                                annotation -> annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class));
    }

    /** Adds the parts that a value uses. An empty {@code Optional} component is not written, so it is not used. */
    static void collect(@Nullable Object value, Set<String> into) {
        if (value instanceof Optional<?> optional) {
            collect(optional.orElse(null), into);
        } else if (value instanceof Map<?, ?> map) {
            collect(map.keySet(), into);
            collect(map.values(), into);
        } else if (value instanceof Collection<?> elements) {
            elements.forEach(element -> collect(element, into));
        } else if (value instanceof Object[] array) {
            collect(Arrays.asList(array), into);
        } else if (value instanceof Enum || value instanceof Record) {
            Class<?> type = SealedTypes.classOf(value);
            SealedTypes.familiesOf(type).forEach(family -> into.add(name(family, SealedTypes.name(type))));
            if (value instanceof Enum<?> constant) {
                into.add(name(type, constant.name()));
                return;
            }
            for (Field field : InstanceFields.of(type).readable()) {
                Object component = InstanceFields.read(field, value);
                if (!RoundTrip.isEmptyOptional(component)) {
                    into.add(name(type, field.getName()));
                    collect(component, into);
                }
            }
        }
    }

    private static String name(Class<?> type, String part) {
        return type.getName() + Codec.PART_SEPARATOR + part;
    }
}
