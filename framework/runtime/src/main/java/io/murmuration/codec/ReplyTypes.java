package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.core.model.Codec.CodecException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Compares a reply with the type that its request declares in this release. Thread-safe. */
final class ReplyTypes {

    /** Each holds all values of those before it. */
    private static final List<Class<?>> NUMBERS =
            List.of(Byte.class, Short.class, Integer.class, Long.class, BigInteger.class, BigDecimal.class);

    private final TypeFactory factory;

    /** By interface and request. Bounded by the group's commands and queries. */
    private final Map<Class<?>, Map<Class<?>, JavaType>> declared = new ConcurrentHashMap<>();

    ReplyTypes(TypeFactory factory) {
        this.factory = factory;
    }

    /** The type argument that a request gives an interface, or else {@code Object}. */
    JavaType declaredBy(Class<?> request, Class<?> generic) {
        Map<Class<?>, JavaType> known = declared.computeIfAbsent(generic, any -> new ConcurrentHashMap<>());
        JavaType type = known.get(request);
        if (type == null) {
            JavaType[] found = factory.constructType(request).findTypeParameters(generic);
            type = found.length == 0 ? TypeFactory.unknownType() : found[0];
            known.put(request, type);
        }
        return type;
    }

    /** Returns the value if it has the declared class, or else the equal number of that class. */
    static Object converted(Object value, JavaType declared) {
        Class<?> type = declared.getRawClass();
        if (type.isInstance(value)) {
            return value;
        } else if (!widens(value.getClass(), type)) {
            throw mismatch(value.getClass().getName(), declared);
        } else if (type == Short.class || type == Integer.class) {
            return type == Short.class ? (Object) ((Number) value).shortValue() : (Object) ((Number) value).intValue();
        } else if (type == Long.class || type == Double.class) {
            return type == Long.class ? (Object) ((Number) value).longValue() : (Object) ((Number) value).doubleValue();
        }
        return type == BigInteger.class ? new BigInteger(value.toString()) : new BigDecimal(value.toString());
    }

    /** Whether two types differ at most in type arguments that are wider numbers. */
    static boolean widens(JavaType from, JavaType to) {
        return widens(from.getRawClass(), to.getRawClass())
                || (from.hasRawClass(to.getRawClass())
                        && IntStream.range(0, to.containedTypeCount())
                                .allMatch(at -> widens(from.containedTypeOrUnknown(at), to.containedType(at))));
    }

    private static boolean widens(Class<?> from, Class<?> to) {
        return to == Double.class
                ? from == Float.class || widens(from, Long.class)
                : NUMBERS.contains(from) && NUMBERS.indexOf(from) < NUMBERS.indexOf(to);
    }

    static CodecException mismatch(String found, JavaType declared) {
        return new CodecException(
                "Another release has given it the type " + found + ", and this one declares " + declared.toCanonical()
                        + ".",
                null);
    }
}
