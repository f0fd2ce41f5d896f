package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.core.model.PartNames;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the forms that a field reads, and those that a value gives it; see {@link PartNames}. A whole number has the
 * form of the narrowest type that holds it, because all primitive types write it alike.
 *
 * @param formOf the form of any other class, or null if a migration may convert it
 */
record FieldTypes(Function<Class<?>, @Nullable String> formOf) {

    private static final String LIST = "List";
    private static final String SET = "Set";

    /** The forms that each type of number reads. The last is its own. */
    private static final Map<Class<?>, List<String>> NUMBERS = Map.of(
            Byte.class, List.of("byte"),
            Short.class, List.of("byte", "short"),
            Integer.class, List.of("byte", "short", "int"),
            Long.class, List.of("byte", "short", "int", "long"),
            BigInteger.class, List.of("byte", "short", "int", "long", "BigInteger"),
            BigDecimal.class, List.of("byte", "short", "int", "long", "BigInteger", "BigDecimal"),
            Float.class, List.of("byte", "short", "float"),
            Double.class, List.of("byte", "short", "int", "float", "double"));

    private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS = Map.of(
            OptionalInt.class, Integer.class, OptionalLong.class, Long.class, OptionalDouble.class, Double.class);

    /** Whether the bytes of another release may have had a narrower form, which decoding has widened. */
    static boolean mayBeWidened(String name) {
        return Stream.of(":BigInteger", ":BigDecimal", ":float", ":double").anyMatch(name::endsWith);
    }

    /** Adds the forms that a type reads, and those of its contents. */
    void declare(String place, JavaType type, Set<String> into) {
        Class<?> raw = classOf(type);
        if (type.hasRawClass(Optional.class)) {
            JavaType content = type.containedTypeOrUnknown(0);
            if (!formsOf(content).isEmpty()) {
                into.add(PartNames.ofForm(place, PartNames.ABSENT));
            }
            declare(place, content, into);
            return;
        }
        List<String> forms = formsOf(type);
        forms.forEach(form -> into.add(PartNames.ofForm(place, form)));
        if (!forms.isEmpty() && !type.isPrimitive()) {
            into.add(PartNames.ofForm(place, PartNames.NULL));
        }
        if (OPTIONAL_NUMBERS.containsKey(type.getRawClass())) {
            into.add(PartNames.ofForm(place, PartNames.ABSENT));
        }
        List<JavaType> contents = raw == byte[].class ? List.of() : contentsOf(type);
        for (int at = 0; at < contents.size(); at++) {
            declare(inside(place, at), contents.get(at), into);
        }
    }

    /** The form of a type's values if they are written with the name of that type. */
    List<String> ownForm(String place, JavaType type) {
        List<String> forms = formsOf(type);
        return forms.isEmpty() ? forms : List.of(PartNames.ofForm(place, forms.get(forms.size() - 1)));
    }

    /** Adds the forms that a value has. Those of a record's own fields belong to that record. */
    void collect(String place, JavaType type, @Nullable Object value, Set<String> into) {
        if (value instanceof Optional<?> optional && optional.isPresent()) {
            collect(place, type.containedTypeOrUnknown(0), optional.get(), into);
            return;
        }
        List<String> forms = formsOf(type.hasRawClass(Optional.class) ? type.containedTypeOrUnknown(0) : type);
        if (forms.isEmpty()) {
            return;
        }
        if (value == null || RoundTrip.isEmptyOptional(value)) {
            into.add(PartNames.ofForm(place, value == null ? PartNames.NULL : PartNames.ABSENT));
            return;
        }
        into.add(PartNames.ofForm(place, narrowest(value, forms.get(forms.size() - 1))));
        List<JavaType> contents = value instanceof byte[] ? List.of() : contentsOf(type);
        for (int at = 0; at < contents.size(); at++) {
            String inner = inside(place, at);
            JavaType content = contents.get(at);
            if (type.isContainerType()) {
                elementsOf(value, at).forEach(element -> collect(inner, content, element, into));
            } else {
                declare(inner, content, into); // Any field of a generic class may hold its argument.
            }
        }
    }

    private static String narrowest(Object value, String declared) {
        Object plain = value instanceof OptionalInt small
                ? (Object) small.getAsInt()
                : value instanceof OptionalLong large ? (Object) large.getAsLong() : value;
        if (plain instanceof Long || plain instanceof Integer || plain instanceof Short) {
            long whole = ((Number) plain).longValue();
            if (whole == (short) whole) {
                return whole == (byte) whole ? "byte" : "short";
            }
            return whole == (int) whole ? "int" : "long";
        }
        return value instanceof Collection<?> elements && elements.size() < 2 && declared.equals(LIST) ? SET : declared;
    }

    /** A list reads a set, but a set would lose the order and the duplicates of a list. */
    private List<String> formsOf(JavaType type) {
        Class<?> raw = classOf(type);
        if (NUMBERS.containsKey(raw)) {
            return NUMBERS.get(raw);
        } else if (type.isMapLikeType()) {
            return List.of("Map");
        } else if (type.isContainerType() && raw != byte[].class && raw != char[].class) {
            return Set.class.isAssignableFrom(raw) ? List.of(SET) : List.of(SET, LIST);
        }
        String form = raw == Object.class || raw == Optional.class ? null : formOf.apply(raw);
        return form == null ? List.of() : List.of(form);
    }

    private static Class<?> classOf(JavaType type) {
        Class<?> raw = type.getRawClass();
        return raw.isPrimitive() ? ClassUtil.wrapperType(raw) : OPTIONAL_NUMBERS.getOrDefault(raw, raw);
    }

    private static List<JavaType> contentsOf(JavaType type) {
        if (type instanceof ResolvedRecursiveType) {
            return List.of();
        } else if (type.isMapLikeType()) {
            return List.of(type.getContentType(), type.getKeyType());
        }
        return type.isContainerType()
                ? List.of(type.getContentType())
                : type.getBindings().getTypeParameters();
    }

    private static Stream<?> elementsOf(Object container, int position) {
        if (container instanceof Map<?, ?> map) {
            return (position == 0 ? map.values() : map.keySet()).stream();
        } else if (container.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(container)).mapToObj(at -> Array.get(container, at));
        }
        return container instanceof Collection<?> elements ? elements.stream() : Stream.empty();
    }

    private static String inside(String place, int position) {
        return place + "[" + position + "]";
    }
}
