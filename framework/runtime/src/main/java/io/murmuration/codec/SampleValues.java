package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.codec.cbor.SealedTypes;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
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
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds a sample of a type, with every component filled, to check that the type survives encoding. Successive scalar
 * values differ, because a record may reject equal ones, such as a transfer from an account to itself. Not thread-safe.
 */
class SampleValues {
    private static final Map<Class<?>, LongFunction<Object>> PLAIN = plain();

    private final TypeFactory factory;
    private final Deque<Class<?>> under = new ArrayDeque<>();
    private long count;

    SampleValues(TypeFactory factory) {
        this.factory = factory;
    }

    /** Signals that no sample can be built. The message names the type and the reason. */
    static final class NoSample extends Exception {
        private static final long serialVersionUID = 1L;

        NoSample(String message, Throwable cause) {
            super(message, cause);
        }

        NoSample(String message) {
            super(message);
        }
    }

    /**
     * Builds a sample.
     *
     * @return a value whose optionals are present and whose collections have one element, except where the type is
     *     recursive
     * @throws NoSample if the type is unsupported, or its constructor rejects the sample values
     */
    Object of(JavaType type) throws NoSample {
        Class<?> raw = type.getRawClass();
        LongFunction<Object> plain = PLAIN.get(raw);
        if (plain != null) {
            return scalar(plain.apply(++count));
        }
        if (raw.isEnum()) {
            return constant(raw);
        }
        if (type.isArrayType()) {
            Object array = Array.newInstance(type.getContentType().getRawClass(), 1);
            Array.set(array, 0, of(type.getContentType()));
            return array;
        }
        if (raw == Optional.class) {
            JavaType content = type.containedTypeOrUnknown(0);
            return recurs(content) ? Optional.empty() : Optional.of(of(content));
        }
        if (type.isMapLikeType()) {
            return map(type);
        }
        if (type.isCollectionLikeType()) {
            return collection(type);
        }
        if (SealedTypes.isFamily(raw)) {
            return member(type);
        }
        if (raw.isRecord()) {
            return recordOf(type);
        }
        throw new NoSample("Cannot build a sample of " + type.toCanonical() + ".");
    }

    // A subclass may choose other values in these four steps.

    Object scalar(Object value) {
        return value;
    }

    @Nullable
    Object component(JavaType type) throws NoSample {
        return of(type);
    }

    Object construct(Constructor<?> canonical, @Nullable Object[] values) throws ReflectiveOperationException {
        return canonical.newInstance(values);
    }

    Object constant(Class<?> type) throws NoSample {
        Object[] constants = type.getEnumConstants();
        if (constants == null || constants.length == 0) {
            throw new NoSample(type.getName() + " has no constants.");
        }
        return constants[0];
    }

    private Object collection(JavaType type) throws NoSample {
        Class<?> raw = type.getRawClass();
        Collection<Object> made;
        if (raw.isAssignableFrom(ArrayList.class)) {
            made = new ArrayList<>();
        } else if (raw.isAssignableFrom(LinkedHashSet.class)) {
            made = new LinkedHashSet<>();
        } else if (raw.isAssignableFrom(TreeSet.class)) {
            made = new TreeSet<>();
        } else {
            throw new NoSample("Cannot build a sample of " + type.toCanonical() + ".");
        }
        if (!recurs(type.getContentType())) {
            made.add(of(type.getContentType()));
        }
        return made;
    }

    private Object map(JavaType type) throws NoSample {
        Class<?> raw = type.getRawClass();
        Map<Object, Object> made;
        if (raw.isAssignableFrom(LinkedHashMap.class)) {
            made = new LinkedHashMap<>();
        } else if (raw.isAssignableFrom(TreeMap.class)) {
            made = new TreeMap<>();
        } else {
            throw new NoSample("Cannot build a sample of " + type.toCanonical() + ".");
        }
        if (!recurs(type.getContentType())) {
            made.put(of(type.getKeyType()), of(type.getContentType()));
        }
        return made;
    }

    private Object member(JavaType family) throws NoSample {
        NoSample last = new NoSample(family.toCanonical() + " has no usable permitted subclass.");
        for (Class<?> member : SealedTypes.members(family.getRawClass())) {
            if (!under.contains(member) && !member.equals(family.getRawClass())) {
                try {
                    return of(factory.constructSpecializedType(family, member));
                } catch (NoSample e) {
                    last = e;
                }
            }
        }
        throw last;
    }

    private Object recordOf(JavaType type) throws NoSample {
        Class<?> raw = type.getRawClass();
        if (under.contains(raw)) {
            throw new NoSample(raw.getName() + " is recursive.");
        }
        under.push(raw);
        try {
            RecordComponent[] components = raw.getRecordComponents();
            @Nullable Object[] values = new Object[components.length];
            for (int i = 0; i < components.length; i++) {
                values[i] = component(factory.resolveMemberType(components[i].getGenericType(), type.getBindings()));
            }
            Constructor<?> canonical = raw.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            canonical.setAccessible(true);
            return construct(canonical, values);
        } catch (InvocationTargetException e) {
            throw new NoSample(raw.getName() + " rejected the sample values: " + e.getCause(), e);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new NoSample(raw.getName() + " cannot be instantiated: " + e, e);
        } finally {
            under.pop();
        }
    }

    /** Whether a value of this type could be an instance of a record that is already being built. */
    private boolean recurs(JavaType content) {
        Class<?> raw = content.getRawClass();
        return under.contains(raw)
                || (SealedTypes.isFamily(raw)
                        && SealedTypes.members(raw).stream().anyMatch(under::contains));
    }

    private static Map<Class<?>, LongFunction<Object>> plain() {
        Map<Class<?>, LongFunction<Object>> plain = new LinkedHashMap<>();
        List.of(long.class, Long.class).forEach(type -> plain.put(type, n -> n));
        List.of(int.class, Integer.class).forEach(type -> plain.put(type, n -> (int) n));
        List.of(short.class, Short.class).forEach(type -> plain.put(type, n -> (short) n));
        List.of(byte.class, Byte.class).forEach(type -> plain.put(type, n -> (byte) n));
        List.of(double.class, Double.class).forEach(type -> plain.put(type, n -> n + 0.25));
        List.of(float.class, Float.class).forEach(type -> plain.put(type, n -> n + 0.5f));
        List.of(boolean.class, Boolean.class).forEach(type -> plain.put(type, n -> true));
        List.of(char.class, Character.class).forEach(type -> plain.put(type, n -> (char) ('a' + n % 26)));
        plain.put(String.class, n -> "s" + n);
        plain.put(byte[].class, n -> new byte[] {(byte) n});
        plain.put(BigInteger.class, BigInteger::valueOf);
        plain.put(BigDecimal.class, n -> BigDecimal.valueOf(n * 100, 2));
        plain.put(UUID.class, n -> new UUID(n, n));
        plain.put(URI.class, n -> URI.create("urn:sample:" + n));
        plain.put(OptionalLong.class, OptionalLong::of);
        plain.put(OptionalInt.class, n -> OptionalInt.of((int) n));
        plain.put(OptionalDouble.class, OptionalDouble::of);
        plain.put(Instant.class, n -> Instant.ofEpochSecond(n, 123_456_789));
        plain.put(Duration.class, n -> Duration.ofSeconds(n, 1));
        plain.put(Period.class, n -> Period.ofDays((int) n));
        plain.put(LocalDate.class, LocalDate::ofEpochDay);
        plain.put(LocalTime.class, LocalTime::ofSecondOfDay);
        plain.put(LocalDateTime.class, n -> LocalDateTime.of(2000, 1, 1, 0, 0, 1));
        plain.put(OffsetDateTime.class, n -> OffsetDateTime.of(2000, 1, 1, 0, 0, 1, 0, ZoneOffset.ofHours(2)));
        plain.put(ZonedDateTime.class, n -> ZonedDateTime.of(2000, 1, 1, 0, 0, 1, 0, ZoneId.of("Europe/Berlin")));
        plain.put(ZoneId.class, n -> ZoneId.of("Europe/Berlin"));
        return plain;
    }
}
