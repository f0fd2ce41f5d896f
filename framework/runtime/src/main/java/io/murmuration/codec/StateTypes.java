package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.SealedTypes;
import java.lang.reflect.TypeVariable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Infers the type arguments of a generic state, such as a bare {@code Map}, from its contents. Erasure hides them, and
 * a reply of the same class may declare different ones. Only JDK values and the group's own types can be named, so a
 * stored manifest never loads a class. Thread-safe.
 */
final class StateTypes {

    private static final List<Class<?>> CONTAINERS =
            List.of(Map.class, Set.class, List.class, Collection.class, Optional.class);

    private static final List<Class<?>> VALUES = List.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            URI.class,
            byte[].class,
            BitSet.class,
            Instant.class,
            Duration.class,
            Period.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetDateTime.class,
            ZonedDateTime.class,
            YearMonth.class,
            ZoneId.class);

    private static final Pattern TOKEN = Pattern.compile("[^<>,]+");

    private final TypeFactory factory;
    private final Map<String, Class<?>> known = new LinkedHashMap<>();

    StateTypes(TypeFactory factory, Collection<Class<?>> ofGroup) {
        this.factory = factory;
        Stream.of(CONTAINERS, VALUES, ofGroup)
                .flatMap(Collection::stream)
                .forEach(type -> known.put(type.getName(), type));
    }

    /** The type of a state, or null if it holds a class that cannot be named. */
    @Nullable
    JavaType infer(Object state) {
        return infer(List.of(state));
    }

    /** The type that a manifest names, or null if it is not made of known classes. */
    @Nullable
    JavaType parse(String manifest) {
        Iterator<String> names =
                TOKEN.matcher(manifest).results().map(MatchResult::group).iterator();
        JavaType type = parse(names);
        return type != null && type.toCanonical().equals(manifest) ? type : null;
    }

    private @Nullable JavaType parse(Iterator<String> names) {
        Class<?> raw = names.hasNext() ? known.get(names.next()) : null;
        return raw == null ? null : construct(raw, position -> parse(names));
    }

    /** The common type of all values of one type parameter. */
    private @Nullable JavaType infer(List<?> values) {
        if (values.isEmpty()) {
            // No value will be decoded as it.
            return factory.constructType(String.class);
        }
        Class<?> raw = commonClass(values);
        return raw == null ? null : construct(raw, position -> infer(arguments(raw, position, values)));
    }

    private @Nullable JavaType construct(Class<?> raw, IntFunction<@Nullable JavaType> argument) {
        JavaType[] arguments = new JavaType[raw.getTypeParameters().length];
        for (int i = 0; i < arguments.length; i++) {
            JavaType type = argument.apply(i);
            if (type == null) {
                return null;
            }
            arguments[i] = type;
        }
        return arguments.length == 0 ? factory.constructType(raw) : factory.constructParametricType(raw, arguments);
    }

    private @Nullable Class<?> commonClass(List<?> values) {
        Class<?> first = SealedTypes.classOf(values.get(0));
        return Stream.of(CONTAINERS, List.<Class<?>>of(first), SealedTypes.familiesOf(first), VALUES)
                .flatMap(List::stream)
                .filter(type -> type.equals(known.get(type.getName()))
                        && values.stream().allMatch(type::isInstance))
                .findFirst()
                .orElse(null);
    }

    /** Collects the contained values that correspond to one type parameter. */
    private static List<?> arguments(Class<?> raw, int position, List<?> values) {
        return values.stream()
                .flatMap(value -> arguments(raw, position, value))
                .filter(Objects::nonNull)
                .toList();
    }

    private static Stream<?> arguments(Class<?> raw, int position, Object value) {
        if (value instanceof Map<?, ?> map) {
            return (position == 0 ? map.keySet() : map.values()).stream();
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream();
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream();
        }
        String parameter = raw.getTypeParameters()[position].getName();
        return InstanceFields.of(value.getClass()).readable().stream()
                .filter(field -> field.getGenericType() instanceof TypeVariable<?> variable
                        && variable.getName().equals(parameter))
                .flatMap(field -> Stream.ofNullable(InstanceFields.read(field, value)));
    }

    boolean knows(String className) {
        return known.containsKey(className);
    }
}
