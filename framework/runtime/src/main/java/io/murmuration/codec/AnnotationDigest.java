package io.murmuration.codec;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.ReachableClasses;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the Jackson annotations of a type, which decide its stored form together with its fields. The hash is stored,
 * so it depends neither on the JDK nor on the defaults that a version of Jackson adds to an annotation.
 *
 * @param nameOf the stored name of a class
 * @param mapper the one that writes stored values
 */
record AnnotationDigest(Function<Class<?>, String> nameOf, ObjectMapper mapper) {

    /** Returns null for a type without annotations. An annotated enum may be stored by codes or by its order. */
    @Nullable
    String of(Class<?> type) {
        Set<String> texts = new TreeSet<>();
        addFrom(type, texts);
        if (!texts.isEmpty() && type.isEnum()) {
            texts.add(Stream.of(type.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name() + mapper.valueToTree(constant))
                    .toList()
                    .toString());
        }
        return texts.isEmpty() ? null : Integer.toHexString(texts.toString().hashCode());
    }

    private void addFrom(@Nullable Class<?> type, Set<String> texts) {
        if (type == null || InstanceFields.isJdk(type)) {
            return;
        }
        add("", type, texts);
        for (Field field : type.getDeclaredFields()) {
            add(field.getName(), field, texts);
            addPositions(field, texts);
        }
        Stream.<Executable>concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
                .forEach(code -> {
                    add(placeOf(code), code, texts);
                    Stream.of(code.getParameters()).forEach(parameter -> add(parameter.getName(), parameter, texts));
                });
        addFrom(type.getSuperclass(), texts);
        Stream.of(type.getInterfaces()).forEach(parent -> addFrom(parent, texts));
    }

    /** Such a field stores the position of a constant, although the enum itself has no annotation. */
    private void addPositions(Field field, Set<String> texts) {
        JsonFormat format = field.getAnnotation(JsonFormat.class);
        if (format != null && (format.shape().isNumeric() || format.shape() == JsonFormat.Shape.ARRAY)) {
            ReachableClasses.from(mapper.constructType(field.getGenericType())).stream()
                    .filter(Class::isEnum)
                    .map(type -> Stream.of(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name()))
                    .forEach(names -> texts.add(field.getName() + names.toList()));
        }
    }

    private static String placeOf(Member code) {
        return code instanceof Method ? code.getName() : "new";
    }

    private void add(String place, AnnotatedElement element, Set<String> texts) {
        for (Annotation each : element.getDeclaredAnnotations()) {
            Class<? extends Annotation> type = each.annotationType();
            if (type.isAnnotationPresent(JacksonAnnotationsInside.class) && texts.add(place + textOf(each))) {
                add(place, type, texts);
            } else if (type.isAnnotationPresent(JacksonAnnotation.class)) {
                texts.add(place + textOf(each));
            }
        }
    }

    private String textOf(@Nullable Object value) {
        if (value instanceof Annotation annotation) {
            List<String> set = new ArrayList<>();
            for (Method attribute : annotation.annotationType().getDeclaredMethods()) {
                String text = textOf(ReleaseFacts.attempt(() -> valueOf(attribute, annotation)));
                if (!text.equals(textOf(attribute.getDefaultValue()))) {
                    set.add(attribute.getName() + "=" + text);
                }
            }
            return "@" + annotation.annotationType().getSimpleName() + new TreeSet<>(set);
        } else if (value != null && value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .mapToObj(at -> textOf(Array.get(value, at)))
                    .toList()
                    .toString();
        }
        return value instanceof Class<?> type ? nameOf.apply(type) : String.valueOf(value);
    }

    private static @Nullable Object valueOf(Method attribute, Annotation annotation) {
        try {
            return attribute.invoke(annotation);
        } catch (ReflectiveOperationException inaccessible) {
            return null;
        }
    }
}
