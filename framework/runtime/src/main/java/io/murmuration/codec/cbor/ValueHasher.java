package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.core.model.hash.HashSink;
import io.murmuration.core.model.hash.QuickHash;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Computes a hash of one value that is the same in every JVM, and for every copy that a snapshot restores. It walks the
 * value in place: an unordered collection is the sum of its elements' hashes, so nothing is sorted or buffered. Members
 * on different builds compare the result, so it must never change. Not thread-safe.
 *
 * <p>A snapshot restores hash collections as linked ones. The order of a map or set therefore counts only if its
 * declared type excludes a hash collection, or it is in access order.
 */
public final class ValueHasher {
    /** Detecting access order clones the map, so larger maps are not examined. */
    private static final int ACCESS_ORDER_SIZE_MAX = 65_536;

    private static final int NULL = 0;
    private static final int TEXT = 1;
    private static final int INTEGER = 2;
    private static final int FRACTION = 3;
    private static final int BYTES = 4;
    private static final int SEQUENCE = 5;
    private static final int BAG = 6;
    private static final int OBJECT = 7;
    private static final int PRESENT = 8;
    private static final int END = 9;
    private static final int DECIMAL = 10;

    private final HashedParts parts;
    private final BooleanSupplier cancelled;

    /** Whether order counts where it does for {@code equals}, instead of where a snapshot preserves it. */
    private final boolean asEquals;
    /** Unused digests. There is one for each level of nested unordered collections. */
    private final Deque<HashSink> spare = new ArrayDeque<>();

    /** Objects with {@code @JsonIdentityInfo} may form cycles, so each is hashed once, apart from its references. */
    private final Set<Object> identified = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Deque<Consumer<HashSink>> identifiedLeft = new ArrayDeque<>();
    private boolean inReference;

    /** Whether numbers count by their value alone, and an optional as its content. */
    private boolean widens;

    private final QuickHash quick = new QuickHash();

    /** Null except in {@link #quickly}. */
    private @Nullable Set<Class<?>> included;

    private Map<Class<?>, Set<String>> omitted = Map.of();

    private ValueHasher(HashedParts parts, BooleanSupplier cancelled, boolean asEquals) {
        this.asEquals = asEquals;
        this.parts = parts;
        this.cancelled = cancelled;
    }

    /**
     * Hashes a value that no thread modifies.
     *
     * @throws CancellationException once {@code cancelled} is true
     * @throws IllegalArgumentException if a part of the value cannot be read
     */
    public static byte[] hash(Object value, JavaType declared, HashedParts parts, BooleanSupplier cancelled) {
        return hash(new ValueHasher(parts, cancelled, false), value, declared, new Digest());
    }

    /**
     * Hashes a name and a value, in which the order of lists and queues counts, and that of sets and maps does not.
     *
     * @throws IllegalArgumentException if a part of the value cannot be read
     */
    public static byte[] hashAsEquals(String name, Object value, JavaType declared, HashedParts parts) {
        return hash(new ValueHasher(parts, () -> false, true), value, declared, new Digest().text(name));
    }

    /**
     * Like {@link #hashAsEquals}, but equal to the hash of what a release with wider types decodes from the value.
     *
     * @throws IllegalArgumentException if a part of the value cannot be read
     */
    public static byte[] hashAcrossReleases(String name, Object value, JavaType declared, HashedParts parts) {
        ValueHasher hasher = new ValueHasher(parts, () -> false, true);
        hasher.widens = true;
        return hash(hasher, value, declared, new Digest().text(name));
    }

    private static byte[] hash(ValueHasher hasher, Object value, JavaType declared, HashSink out) {
        // A state with its own serializer has no declared type, but that serializer restores its class.
        boolean subclass = declared.isJavaLangObject() && ContainerComparison.extendsJdkContainer(value.getClass());
        hasher.value(value, subclass ? TypeFactory.defaultInstance().constructType(value.getClass()) : declared, out);
        hasher.identifiedObjects(out);
        return out.finish();
    }

    /** Creates a hasher for {@link #quickly}, which can be used again until it throws. */
    public static ValueHasher reusable(HashedParts parts, BooleanSupplier cancelled) {
        return new ValueHasher(parts, cancelled, false);
    }

    /**
     * Like {@link #hash}, with a {@link QuickHash}. Of the classes outside the JDK, it reads only those given, without
     * the fields that have the given stored names.
     */
    public long quickly(
            @Nullable Object value, JavaType declared, Set<Class<?>> classes, Map<Class<?>, Set<String>> without) {
        included = classes;
        omitted = without;
        value(value, declared, quick);
        if (!identified.isEmpty()) {
            identifiedObjects(quick);
            identified.clear();
        }
        return quick.take();
    }

    private void identifiedObjects(HashSink out) {
        long[] sum = newSum();
        while (!identifiedLeft.isEmpty()) {
            addTo(sum, identifiedLeft.remove());
        }
        Arrays.stream(sum).forEach(out::number);
    }

    private HashSink newSink() {
        return included == null ? new Digest() : new QuickHash();
    }

    private long[] newSum() {
        return new long[included == null ? Digest.BYTES / Long.BYTES : 1];
    }

    private void value(@Nullable Object value, JavaType declared, HashSink out) {
        if (cancelled.getAsBoolean()) {
            throw new CancellationException();
        }
        if (value == null) {
            out.octet(NULL);
        } else if (value instanceof Record) {
            object(value, declared, out);
        } else if (!(widens && widened(value, declared, out))
                && !scalar(value, out)
                && !container(value, declared, out)) {
            object(value, declared, out);
        }
    }

    private boolean widened(Object value, JavaType declared, HashSink out) {
        if (value instanceof Optional<?> optional) {
            value(optional.orElse(null), parts.argument(declared, Optional.class, 0), out);
        } else if (value instanceof OptionalInt number && number.isPresent()) {
            value(number.getAsInt(), declared, out);
        } else if (value instanceof OptionalLong number && number.isPresent()) {
            value(number.getAsLong(), declared, out);
        } else if (value instanceof OptionalDouble number && number.isPresent()) {
            value(number.getAsDouble(), declared, out);
        } else if (value instanceof BigInteger number) {
            decimal(new BigDecimal(number), out);
        } else if (value instanceof BigDecimal number) {
            decimal(number, out);
        } else if ((value instanceof Double || value instanceof Float) && isExact(((Number) value).doubleValue())) {
            decimal(new BigDecimal(((Number) value).doubleValue()), out);
        } else {
            return false;
        }
        return true;
    }

    /** Whether a decimal can hold the number. */
    private static boolean isExact(double number) {
        return Double.isFinite(number) && Double.compare(number, -0.0) != 0;
    }

    private static void decimal(BigDecimal number, HashSink out) {
        BigInteger digits = number.unscaledValue();
        if (number.scale() == 0 && digits.bitLength() < Long.SIZE) {
            out.octet(INTEGER).number(digits.longValue());
        } else {
            out.octet(DECIMAL).number(number.scale()).bytes(digits.toByteArray());
        }
    }

    private boolean scalar(Object value, HashSink out) {
        if (value instanceof String text) {
            out.octet(TEXT).text(text);
        } else if (value instanceof Long
                || value instanceof Integer
                || value instanceof Short
                || value instanceof Byte) {
            out.octet(INTEGER).number(((Number) value).longValue());
        } else if (value instanceof Double || value instanceof Float) {
            out.octet(FRACTION).number(Double.doubleToLongBits(((Number) value).doubleValue()));
        } else if (value instanceof Enum<?> constant) {
            // Two enums of one sealed type may have a constant of the same name.
            out.octet(OBJECT).text(parts.nameOf(constant.getDeclaringClass())).text(parts.nameOf(constant));
        } else if (value instanceof byte[] bytes) {
            out.octet(BYTES).bytes(bytes);
        } else if (value instanceof Boolean
                || value instanceof Character
                || value instanceof BigDecimal
                || value instanceof BigInteger
                || value instanceof UUID
                || value.getClass().getPackageName().equals("java.time")) {
            out.octet(TEXT).text(value.toString());
        } else {
            return false;
        }
        return true;
    }

    private boolean container(Object value, JavaType declared, HashSink out) {
        if (value instanceof Map<?, ?> map) {
            JavaType key = parts.argument(declared, Map.class, 0);
            JavaType content = parts.argument(declared, Map.class, 1);
            elements(map.entrySet(), isOrdered(map, map.size(), declared), out, (entry, to) -> {
                value(entry.getKey(), key, to);
                value(entry.getValue(), content, to);
            });
            ownFields(value, declared, out);
        } else if (value instanceof Collection<?> all) {
            JavaType content = parts.argument(declared, Collection.class, 0);
            elements(all, isOrdered(all, all.size(), declared), out, (each, to) -> value(each, content, to));
            ownFields(value, declared, out);
        } else if (value.getClass().isArray()) {
            JavaType content = declared.isArrayType() ? declared.getContentType() : TypeFactory.unknownType();
            out.octet(SEQUENCE).number(Array.getLength(value));
            for (int i = 0; i < Array.getLength(value); i++) {
                value(Array.get(value, i), content, out);
            }
        } else if (value instanceof Optional<?> optional) {
            value(optional.orElse(null), parts.argument(declared, Optional.class, 0), out.octet(PRESENT));
        } else if (value instanceof AtomicReference<?> holder) {
            value(holder.get(), parts.argument(declared, AtomicReference.class, 0), out.octet(PRESENT));
        } else if (value instanceof Map.Entry<?, ?> entry) {
            value(entry.getKey(), parts.argument(declared, Map.Entry.class, 0), out.octet(PRESENT));
            value(entry.getValue(), parts.argument(declared, Map.Entry.class, 1), out);
        } else if (value instanceof scala.collection.Iterable<?> all) {
            // Scala chooses the class of a collection by its size and history.
            boolean hashed = all instanceof scala.collection.Set || all instanceof scala.collection.Map;
            boolean ordered = !hashed || scala.collection.SeqMap.class.isAssignableFrom(declared.getRawClass());
            elements(
                    CollectionConverters.asJavaCollection(all),
                    ordered,
                    out,
                    (each, to) -> value(each, TypeFactory.unknownType(), to));
        } else if (value instanceof scala.Product tuple
                && value.getClass().getName().startsWith("scala.Tuple")) {
            // Tuples of primitives have specialized classes, which decoding does not restore.
            for (int i = 0; i < tuple.productArity(); i++) {
                value(tuple.productElement(i), TypeFactory.unknownType(), out.octet(PRESENT));
            }
        } else {
            return false;
        }
        return true;
    }

    private boolean isOrdered(Object container, int size, JavaType declared) {
        if (asEquals) {
            return container instanceof List
                    || (!(container instanceof Set || container instanceof Map)
                            && ContainerOrder.of(container).defined());
        }
        // A snapshot restores a list in place of a view of a hash collection.
        if (size < 2 || declared.hasRawClass(Collection.class) || declared.hasRawClass(Iterable.class)) {
            return false;
        }
        Class<?> hashed = container instanceof Map ? HashMap.class : container instanceof Set ? HashSet.class : null;
        if (hashed == null || !declared.getRawClass().isAssignableFrom(hashed)) {
            return ContainerOrder.of(container).defined();
        }
        return container.getClass() == LinkedHashMap.class
                && size <= ACCESS_ORDER_SIZE_MAX
                && ContainerKind.ACCESS_ORDERED_MAP.equals(ContainerKind.exactly(container));
    }

    private <E> void elements(Collection<E> all, boolean ordered, HashSink out, BiConsumer<E, HashSink> element) {
        out.octet(ordered ? SEQUENCE : BAG).number(all.size());
        if (ordered) {
            all.forEach(each -> element.accept(each, out));
            return;
        }
        // A sum, because equal elements of a bag would cancel out in an exclusive or.
        long[] sum = newSum();
        all.forEach(each -> addTo(sum, to -> element.accept(each, to)));
        for (long part : sum) {
            out.number(part);
        }
    }

    private void addTo(long[] sum, Consumer<HashSink> element) {
        HashSink alone = spare.isEmpty() ? newSink() : spare.pop();
        element.accept(alone);
        ByteBuffer hash = ByteBuffer.wrap(alone.finish());
        spare.push(alone);
        for (int i = 0; i < sum.length; i++) {
            sum[i] += hash.getLong();
        }
    }

    /** The fields that a declared subclass of a JDK collection adds, such as a capacity. */
    private void ownFields(Object container, JavaType declared, HashSink out) {
        Class<?> type = container.getClass();
        if (declared.hasRawClass(type) && ContainerComparison.extendsJdkContainer(type)) {
            fields(container, parts.fieldsOf(declared), out);
        }
    }

    private void object(Object value, JavaType declared, HashSink out) {
        if (included != null && !included.contains(value.getClass()) && !InstanceFields.isJdk(value.getClass())) {
            return;
        }
        HashedParts.Layout layout = parts.of(declared, value.getClass());
        out.octet(OBJECT).text(layout.name());
        List<HashedParts.Part> fields = layout.parts();
        if (fields == null) {
            out.bytes(parts.serializedHash(value));
        } else if (!layout.identified()) {
            fields(value, fields, out);
        } else if (!inReference) {
            if (identified.add(value)) {
                identifiedLeft.add(to -> fields(value, fields, to));
            }
            inReference = true;
            fields(value, fields, out);
            inReference = false;
        }
    }

    /** Omits empty optionals as the encoding does, so that versions that differ in such a field hash alike. */
    private void fields(Object owner, List<HashedParts.Part> fields, HashSink out) {
        Set<String> unread = omitted.get(owner.getClass());
        for (HashedParts.Part field : fields) {
            Object part = field.getter().apply(owner);
            // A command's null Optional is decoded as empty.
            boolean absent = ((asEquals || included != null)
                            && part == null
                            && field.type().isReferenceType())
                    || (included != null && field.ignoredByJackson())
                    || (unread != null && unread.contains(field.name()));
            if (!absent && !RoundTrip.isEmptyOptional(part)) {
                value(part, field.type(), out.octet(PRESENT).text(field.name()));
            }
        }
        out.octet(END);
    }
}
