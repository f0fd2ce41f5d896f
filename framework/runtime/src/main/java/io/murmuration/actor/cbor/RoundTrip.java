package io.murmuration.actor.cbor;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import io.murmuration.codec.cbor.ContainerComparison;
import io.murmuration.codec.cbor.Difference;
import io.murmuration.codec.cbor.Difference.Severity;
import io.murmuration.codec.cbor.EscapingGenerator;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.WriteMode;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URL;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its decoded copy: values, classes, keys, comparators and defined iteration order.
 * {@code equals} would miss the last three, and reject equal arrays. Thread-safe.
 */
public final class RoundTrip {

    private static final Set<Class<?>> EQUALS_SUFFICES = Set.of(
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
            UUID.class);

    private static final Pattern SCALA_HASHED =
            Pattern.compile("scala\\.collection\\.\\w+\\.(Hash(Map|Set)|(Map|Set)\\$.*)");

    private final ObjectMapper mapper;
    private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

    /** One named part of an object. */
    private record Part(String name, Getter getter, boolean isTransient) {
        Part(String name, Getter getter) {
            this(name, getter, false);
        }
    }

    @FunctionalInterface
    private interface Getter {
        @Nullable
        Object get(Object owner) throws Exception;
    }

    /**
     * How objects of a class are compared.
     *
     * @param parts the components, properties or {@code @JsonValue} that are encoded; null for a custom serializer
     * @param fields all fields that can be read
     * @param checksEquals whether the class has an {@code equals} that may see more than the parts
     */
    private record Shape(@Nullable List<Part> parts, List<Part> fields, boolean checksEquals) {}

    RoundTrip(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /** The most severe difference, or null if there is none. */
    public @Nullable Difference compare(@Nullable Object before, @Nullable Object after) {
        return new Comparison().compare(before, after);
    }

    /** Compares a value that a Pekko serializer wrote, given whether its copy serializes to the same bytes. */
    public @Nullable Difference compareSerialized(Object before, Object after, boolean sameBytes) {
        return new Comparison().ofCustom(before, after, sameBytes);
    }

    /** The state of one comparison. Not thread-safe. */
    public final class Comparison {
        /** The objects that are being compared further up. Only classes other than records can form a cycle. */
        private @Nullable IdentityHashMap<Object, Object> open;

        @Nullable
        @SuppressWarnings("ReferenceEquality") // a shared object needs no comparison
        public Difference compare(@Nullable Object before, @Nullable Object after) {
            if (before == after) {
                return null;
            }
            if (before == null || after == null) {
                Difference found = Difference.ofValues(before, after);
                return before == null && isEmptyOptional(after)
                        ? new Difference(Severity.READS_ALIKE, "", "", found.what())
                        : found;
            }
            Class<?> type = before.getClass();
            if (type == after.getClass() && EQUALS_SUFFICES.contains(type)) {
                return before.equals(after) ? null : Difference.ofValues(before, after);
            }
            if ((before instanceof Map || before instanceof Collection) && !type.isRecord()) {
                Difference found = new ContainerComparison(this).compare(before, after);
                boolean hasOwnFields = type == after.getClass()
                        && !InstanceFields.isJdk(type)
                        && !ContainerComparison.isFromLibrary(type);
                return hasOwnFields ? Difference.worse(found, ofParts(ownFields(type), before, after)) : found;
            }
            if (type.isArray()) {
                return ofArrays(before, after);
            }
            return InstanceFields.isJdk(type) || before instanceof Enum
                    ? ofJdkValues(before, after)
                    : ofObjects(before, after);
        }

        private @Nullable Difference ofArrays(Object before, Object after) {
            if (before.getClass() != after.getClass()) {
                return Difference.ofClasses(Severity.DIFFERENT, before, after);
            }
            int length = Array.getLength(before);
            if (length != Array.getLength(after)) {
                return Difference.of("had " + length + " elements and came back with " + Array.getLength(after));
            }
            if (before.getClass().getComponentType().isPrimitive() && Objects.deepEquals(before, after)) {
                return null;
            }
            Difference worst = null;
            for (int i = 0; i < length && !Difference.isFinal(worst); i++) {
                Difference found = compare(Array.get(before, i), Array.get(after, i));
                worst = found == null ? worst : Difference.worse(worst, found.under("[" + i + "]"));
            }
            return worst;
        }

        private @Nullable Difference ofJdkValues(Object before, Object after) {
            if (before instanceof Optional<?> one && after instanceof Optional<?> other) {
                return one.isPresent() == other.isPresent()
                        ? compare(one.orElse(null), other.orElse(null))
                        : Difference.ofValues(before, after);
            }
            if (before instanceof AtomicReference<?> one && after instanceof AtomicReference<?> other) {
                return compare(one.get(), other.get());
            }
            if (before instanceof Map.Entry<?, ?> one && after instanceof Map.Entry<?, ?> other) {
                return Difference.worse(
                        compare(one.getKey(), other.getKey()), compare(one.getValue(), other.getValue()));
            }
            if (before instanceof ByteBuffer && after instanceof ByteBuffer) {
                return before.equals(after) ? null : Difference.ofValues(before, after);
            }
            if (before.getClass() != after.getClass() && !(before instanceof Enum)) {
                return Difference.ofClasses(Severity.DIFFERENT, before, after);
            }
            if (before instanceof Pattern one && after instanceof Pattern other && one.flags() != other.flags()) {
                return Difference.of("had the flags " + one.flags() + " and came back with " + other.flags());
            }
            // URL.equals resolves host names.
            boolean byEquals = declares(before.getClass(), "equals") && !(before instanceof URL);
            boolean byText = !byEquals && declares(before.getClass(), "toString");
            boolean same = (byEquals && before.equals(after))
                    || (byText && before.toString().equals(after.toString()))
                    || (!byEquals
                            && !byText
                            && shape(before.getClass()).parts() == null
                            && Arrays.equals(digest(before), digest(after)));
            return same ? null : Difference.ofValues(before, after);
        }

        private @Nullable Difference ofObjects(Object before, Object after) {
            Shape shape = shape(before.getClass());
            if (shape.parts() == null) {
                return ofCustom(before, after, Arrays.equals(digest(before), digest(after)));
            }
            if (before.getClass() != after.getClass()) {
                return Difference.ofClasses(Severity.DIFFERENT, before, after);
            }
            Difference found = ofParts(shape.parts(), before, after);
            return shape.checksEquals() && !Difference.isFinal(found) && !before.equals(after)
                    ? Difference.worse(found, ofParts(shape.fields(), before, after))
                    : found;
        }

        /**
         * A custom serializer defines what belongs to the value, so its output is compared. If the output differs, for
         * example in the order of a hash map, or {@code equals} returns false, the fields decide.
         */
        private @Nullable Difference ofCustom(Object before, Object after, boolean sameBytes) {
            boolean hasEquals = declares(before.getClass(), "equals");
            boolean equal = hasEquals && before.equals(after);
            // Scala's hash collections choose their classes and their order by size.
            if (equal
                    && (sameBytes
                            || SCALA_HASHED.matcher(before.getClass().getName()).matches())) {
                return null;
            }
            if (before.getClass() != after.getClass()) {
                return Difference.ofClasses(Severity.DIFFERENT, before, after);
            }
            if (sameBytes && !hasEquals) {
                return null;
            }
            List<Part> fields = shape(before.getClass()).fields();
            Difference found = ofParts(equal ? withoutTransient(fields) : fields, before, after);
            return found == null && !InstanceFields.of(before.getClass()).isComplete()
                    ? Difference.ofValues(before, after)
                    : found;
        }

        @SuppressWarnings("ReferenceEquality") // the same pair of objects
        private @Nullable Difference ofParts(List<Part> parts, Object before, Object after) {
            IdentityHashMap<Object, Object> path = before instanceof Record ? null : open();
            if (path != null && path.put(before, after) == after) {
                return null;
            }
            Difference worst = null;
            for (int i = 0; i < parts.size() && !Difference.isFinal(worst); i++) {
                Part part = parts.get(i);
                Difference found = compare(read(part, before), read(part, after));
                worst = found == null ? worst : Difference.worse(worst, found.under(part.name()));
            }
            // An object with an id may be reachable by many paths, and is compared only once.
            if (path != null && (worst != null || !before.getClass().isAnnotationPresent(JsonIdentityInfo.class))) {
                path.remove(before);
            }
            return worst;
        }

        private IdentityHashMap<Object, Object> open() {
            if (open == null) {
                open = new IdentityHashMap<>();
            }
            return open;
        }

        /**
         * A hash that is equal for values without a difference, even if their own {@code hashCode} is identity-based.
         */
        public int hash(@Nullable Object value, int depth) {
            if (value == null || depth == 0 || isEmptyOptional(value)) {
                return 0;
            }
            if (value instanceof Optional<?> optional) {
                return hash(optional.orElse(null), depth);
            }
            if (value instanceof AtomicReference<?> holder) {
                return hash(holder.get(), depth - 1);
            }
            if (value instanceof Map.Entry<?, ?> entry && InstanceFields.isJdk(value.getClass())) {
                return 31 * hash(entry.getKey(), depth - 1) + mix(hash(entry.getValue(), depth - 1));
            }
            if (value instanceof Map<?, ?> map) {
                return map.entrySet().stream()
                        .mapToInt(each ->
                                mix(31 * hash(each.getKey(), depth - 1) + mix(hash(each.getValue(), depth - 1))))
                        .sum();
            }
            // A sum, because a set may come back as a list.
            Collection<?> elements = value instanceof Collection<?> all
                    ? all
                    : value instanceof Object[] array ? Arrays.asList(array) : null;
            if (elements != null) {
                return elements.stream()
                        .mapToInt(each -> mix(hash(each, depth - 1)))
                        .sum();
            }
            Class<?> type = value.getClass();
            if (type.isArray()) {
                return Arrays.deepHashCode(new Object[] {value});
            }
            List<Part> parts = InstanceFields.isJdk(type) || value instanceof Enum
                    ? null
                    : shape(type).parts();
            if (parts == null) {
                return hashWhole(value, depth);
            }
            return parts.stream()
                    .mapToInt(part -> hash(read(part, value), depth - 1))
                    .reduce(0, (sum, next) -> 31 * sum + next);
        }

        /** Elements with equal hashes are compared in pairs, so a constant hash would take quadratic time. */
        private int hashWhole(Object value, int depth) {
            Class<?> type = value.getClass();
            if (value instanceof Map.Entry<?, ?> entry) {
                return hash(entry.getKey(), depth - 1);
            } else if (declares(type, "equals") && !(value instanceof URL)) {
                return value.hashCode();
            } else if (InstanceFields.isJdk(type) && declares(type, "toString")) {
                return value.toString().hashCode();
            }
            return 0;
        }
    }

    private static int mix(int hash) {
        int mixed = (hash ^ hash >>> 16) * 0x45D9F3B;
        return mixed ^ mixed >>> 16;
    }

    public static boolean isEmptyOptional(@Nullable Object value) {
        return Optional.empty().equals(value)
                || OptionalInt.empty().equals(value)
                || OptionalLong.empty().equals(value)
                || OptionalDouble.empty().equals(value);
    }

    private static @Nullable Object read(Part part, Object owner) {
        try {
            return part.getter().get(owner);
        } catch (Exception e) {
            throw new IllegalStateException(owner.getClass().getName() + part.name() + " cannot be read: " + e, e);
        }
    }

    /**
     * The fields of a user's collection class that must survive. A class that stores its elements itself may lay them
     * out differently in the copy, so only its constants count, such as a capacity.
     */
    private List<Part> ownFields(Class<?> container) {
        if (ContainerComparison.extendsJdkContainer(container)) {
            return withoutTransient(shape(container).fields());
        }
        return InstanceFields.of(container).readable().stream()
                .filter(field -> Modifier.isFinal(field.getModifiers()) && !Modifier.isTransient(field.getModifiers()))
                .filter(field -> field.getType().isPrimitive()
                        || field.getType().isEnum()
                        || EQUALS_SUFFICES.contains(field.getType()))
                .map(field -> new Part("." + field.getName(), field::get))
                .toList();
    }

    private static List<Part> withoutTransient(List<Part> fields) {
        return fields.stream().filter(field -> !field.isTransient()).toList();
    }

    private Shape shape(Class<?> type) {
        Shape known = shapes.get(type);
        return known != null ? known : shapes.computeIfAbsent(type, this::shapeOf);
    }

    private Shape shapeOf(Class<?> type) {
        List<Part> fields = InstanceFields.of(type).readable().stream()
                .map(field -> new Part("." + field.getName(), field::get, Modifier.isTransient(field.getModifiers())))
                .toList();
        boolean hasEquals = declares(type, "equals");
        JsonSerializer<?> serializer;
        try {
            serializer = mapper.getSerializerProviderInstance().findValueSerializer(type);
        } catch (JsonMappingException | IllegalArgumentException writtenByItsOwner) {
            return new Shape(fields, fields, false);
        }
        if (serializer instanceof JsonValueSerializer) {
            AnnotatedMember image = mapper.getSerializationConfig()
                    .introspect(mapper.constructType(type))
                    .findJsonValueAccessor();
            image.fixAccess(true);
            return new Shape(List.of(new Part("", image::getValue)), fields, hasEquals);
        }
        if (!(serializer instanceof BeanSerializerBase bean)) {
            return new Shape(null, fields, hasEquals);
        }
        if (type.isRecord()) {
            return new Shape(fields, fields, false);
        }
        List<Part> properties = new ArrayList<>();
        bean.properties().forEachRemaining(each -> {
            if (each instanceof BeanPropertyWriter property && !property.isVirtual()) {
                properties.add(new Part("." + property.getName(), property::get));
            }
        });
        return new Shape(properties, fields, hasEquals);
    }

    private byte[] digest(Object value) {
        try {
            return EscapingGenerator.digest(mapper, WriteMode.ESCAPED, value);
        } catch (IOException e) {
            throw new IllegalStateException("A " + value.getClass().getName() + " cannot be encoded again: " + e, e);
        }
    }

    private static final ClassValue<Set<String>> OVERRIDDEN = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            try {
                return Stream.of(type.getMethod("equals", Object.class), type.getMethod("toString"))
                        .filter(method -> method.getDeclaringClass() != Object.class)
                        .map(method -> method.getName())
                        .collect(Collectors.toUnmodifiableSet());
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException("Every class has equals and toString.", e);
            }
        }
    };

    public static boolean declares(Class<?> type, String method) {
        return OVERRIDDEN.get(type).contains(method);
    }
}
