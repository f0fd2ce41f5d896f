package io.murmuration.codec.cbor;

import io.murmuration.machine.internal.EntityState;
import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether anything reachable from a value can be modified. It reads only final fields and unmodifiable
 * collections, and stops at the first mutable object, so another thread may modify the value meanwhile.
 */
public final class Mutability {

    /** Deeper values, and cycles, count as mutable. */
    private static final int DEPTH_MAX = 500;

    private static final int SAMPLE_VALUES = 1_000;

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
            Enum.class,
            UUID.class,
            URI.class,
            URL.class,
            Path.class,
            File.class,
            Locale.class,
            Currency.class,
            Charset.class,
            Pattern.class,
            Class.class,
            InetAddress.class,
            InetSocketAddress.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            EntityState.class,
            org.apache.pekko.util.ByteString.class);

    /**
     * A fold cannot modify what an unmodifiable view wraps, unless the state also holds that directly, where it is
     * found.
     */
    private static final List<String> UNMODIFIABLE = List.of(
            "java.util.ImmutableCollections$",
            "java.util.Collections$Unmodifiable",
            "java.util.Collections$Empty",
            "java.util.Collections$Singleton",
            "java.util.Collections$CopiesList",
            "org.pcollections.",
            "com.google.common.collect.Immutable");

    private enum Category {
        VALUE,
        UNMODIFIABLE_CONTAINER,
        FINAL_FIELDS,
        MUTABLE
    }

    private static final ClassValue<Category> CATEGORIES = new ClassValue<>() {
        @Override
        protected Category computeValue(Class<?> type) {
            return categoryOf(type);
        }
    };

    private final boolean trustsViews;
    /** How many more values are inspected before each collection is judged by its first element alone. */
    private long budget = Long.MAX_VALUE;

    private Mutability(boolean trustsViews) {
        this.trustsViews = trustsViews;
    }

    public static boolean isImmutable(Object value) {
        try {
            return new Mutability(true).isImmutable(value, 0);
        } catch (RuntimeException modifiedBehindAView) {
            return false;
        }
    }

    /** Like {@code isImmutable}, but judges collections by their first element once it has seen many values. */
    public static boolean looksImmutable(Object value) {
        Mutability sample = new Mutability(true);
        sample.budget = SAMPLE_VALUES;
        try {
            return sample.isImmutable(value, 0);
        } catch (RuntimeException modifiedBehindAView) {
            return false;
        }
    }

    /**
     * Like {@code isImmutable}, for a part of a state, such as a reply. An unmodifiable view counts as mutable here,
     * because folds may modify the collection that it wraps.
     */
    public static boolean isConstant(Object value) {
        return new Mutability(false).isImmutable(value, 0);
    }

    /** Whether it is an object of a user's class with a field that is not final. */
    static boolean hasAssignableFields(Object value) {
        return CATEGORIES.get(value.getClass()) == Category.MUTABLE
                && !InstanceFields.of(value.getClass()).areFinal();
    }

    private boolean isImmutable(@Nullable Object value, int depth) {
        budget--;
        if (value == null) {
            return true;
        }
        if (value instanceof Optional<?> optional) {
            return isImmutable(optional.orElse(null), depth);
        }
        return switch (CATEGORIES.get(value.getClass())) {
            case VALUE -> true;
            case UNMODIFIABLE_CONTAINER ->
                depth < DEPTH_MAX
                        && (trustsViews || !value.getClass().getName().startsWith("java.util.Collections$Unmodifiable"))
                        && hasImmutableElements(value, depth + 1);
            case FINAL_FIELDS -> depth < DEPTH_MAX && hasImmutableFields(value, depth + 1);
            case MUTABLE -> value.getClass().isArray() && Array.getLength(value) == 0;
        };
    }

    private boolean hasImmutableElements(Object container, int depth) {
        if (container instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                if (!isImmutable(entry.getKey(), depth) || !isImmutable(entry.getValue(), depth)) {
                    return false;
                }
                if (budget <= 0) {
                    break;
                }
            }
            return true;
        }
        for (Object element : (Collection<?>) container) {
            if (!isImmutable(element, depth)) {
                return false;
            }
            if (budget <= 0) {
                break;
            }
        }
        return true;
    }

    private boolean hasImmutableFields(Object value, int depth) {
        for (Field field : InstanceFields.of(value.getClass()).readable()) {
            if (!field.getType().isPrimitive() && !isImmutable(InstanceFields.read(field, value), depth)) {
                return false;
            }
        }
        return true;
    }

    private static Category categoryOf(Class<?> type) {
        if (type.isArray()) {
            return Category.MUTABLE;
        }
        if (type.getPackageName().equals("java.time")
                || VALUES.stream().anyMatch(each -> each.isAssignableFrom(type))) {
            return Category.VALUE;
        }
        if (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type)) {
            for (Class<?> at = type; at != null; at = at.getSuperclass()) {
                if (UNMODIFIABLE.stream().anyMatch(at.getName()::startsWith)) {
                    return Category.UNMODIFIABLE_CONTAINER;
                }
            }
        }
        InstanceFields fields = InstanceFields.of(type);
        return fields.isComplete() && fields.areFinal() ? Category.FINAL_FIELDS : Category.MUTABLE;
    }
}
