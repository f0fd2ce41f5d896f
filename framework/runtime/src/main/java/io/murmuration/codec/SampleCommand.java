package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.Constructor;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds commands with which to try out a key function. Where a constructor rejects the plain samples, it looks for
 * values that pass the usual checks. Not thread-safe.
 */
public final class SampleCommand {
    /** How many different rejections by one constructor are followed up. */
    private static final int REJECTIONS_MAX = 16;

    private static final int CONSTANTS_MAX = 32;

    private final Class<?> type;
    private final int position;

    /** The size of the largest enum in the samples so far. */
    private int constants;

    /** For each record in the command, the components to replace. The search runs once, because it is slow. */
    private final Map<List<Object>, Map<Integer, Object>> replacements = new HashMap<>();

    /** {@code position} says which of the command's scalars holds the key, from 0. */
    public SampleCommand(Class<?> type, int position) {
        this.type = type;
        this.position = position;
    }

    /** One sample for each constant of the command's largest enum but the first, up to a limit. */
    List<Object> withOtherConstants() {
        List<Object> samples = new ArrayList<>();
        for (int ordinal = 1; ordinal < Math.min(constants, CONSTANTS_MAX); ordinal++) {
            Values values = new Values("", false);
            values.ordinal = ordinal;
            Stream.ofNullable(build(values)).forEach(samples::add);
        }
        return samples;
    }

    /** Returns null if the type has no such scalar, or rejects the values. */
    public @Nullable Object with(String key) {
        return build(new Values(key, false));
    }

    /** A sample with large numbers, and with texts that trimming, cutting or a change of case would alter. */
    @Nullable
    Object unusual() {
        return build(new Values("", true));
    }

    private @Nullable Object build(Values values) {
        try {
            Object sample = values.of(TypeFactory.defaultInstance().constructType(type));
            return values.seen > position ? sample : null;
        } catch (SampleValues.NoSample rejected) {
            return null;
        }
    }

    private final class Values extends SampleValues {
        private final String key;
        private final boolean unusual;
        private int seen;
        private int ordinal;

        Values(String key, boolean unusual) {
            super(TypeFactory.defaultInstance());
            this.unusual = unusual;
            this.key = key;
        }

        @Override
        Object scalar(Object value) {
            return seen++ == position ? inPlaceOf(value, key) : unusual ? unusualFor(value) : value;
        }

        @Override
        Object constant(Class<?> declared) throws NoSample {
            Object first = super.constant(declared);
            Object[] all = Objects.requireNonNull(declared.getEnumConstants());
            constants = Math.max(constants, all.length);
            return ordinal < all.length ? all[ordinal] : first;
        }

        @Override
        @Nullable
        Object component(JavaType declared) {
            try {
                return declared.hasRawClass(Currency.class) ? Currency.getInstance("EUR") : of(declared);
            } catch (NoSample unsupported) {
                return declared.hasRawClass(Optional.class) ? Optional.empty() : null;
            }
        }

        @Override
        Object construct(Constructor<?> canonical, @Nullable Object[] values) throws ReflectiveOperationException {
            return create(
                    canonical,
                    values,
                    replacements.computeIfAbsent(List.of(canonical, seen, unusual), any -> search(canonical, values)));
        }

        /** Keeps a replacement if the constructor then fails in another place, because it may have passed a check. */
        private Map<Integer, Object> search(Constructor<?> canonical, @Nullable Object[] values) {
            Set<List<StackTraceElement>> rejections = new HashSet<>();
            Deque<Map<Integer, Object>> open = new ArrayDeque<>(List.of(Map.of()));
            while (!open.isEmpty()) {
                Map<Integer, Object> replaced = open.remove();
                try {
                    var _ = create(canonical, values, replaced);
                    return replaced;
                } catch (ReflectiveOperationException failed) {
                    Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
                    if (rejections.size() < REJECTIONS_MAX && rejections.add(List.of(cause.getStackTrace()))) {
                        addVariants(replaced, values, open);
                    }
                }
            }
            return Map.of();
        }

        private void addVariants(
                Map<Integer, Object> replaced, @Nullable Object[] values, Deque<Map<Integer, Object>> open) {
            for (int at = 0; at < values.length; at++) {
                for (Object other : alternatives(values[at])) {
                    // Two equal fields would make different key functions agree.
                    if (!key.equals(String.valueOf(values[at])) && !replaced.containsValue(other)) {
                        Map<Integer, Object> variant = new HashMap<>(replaced);
                        variant.put(at, other);
                        open.add(variant);
                    }
                }
            }
        }
    }

    private static Object create(Constructor<?> canonical, @Nullable Object[] values, Map<Integer, Object> replaced)
            throws ReflectiveOperationException {
        @Nullable Object[] arguments = values.clone();
        replaced.forEach((at, value) -> arguments[at] = value);
        return canonical.newInstance(arguments);
    }

    private static List<?> alternatives(@Nullable Object value) {
        if (value instanceof String text) {
            int n = text.hashCode();
            return List.of(
                    text + "@example.com", new UUID(n, n).toString(), "1" + n, "10000000" + n, "EUR", "USD", "US");
        } else if (value instanceof Long n) {
            return List.of(n * 100, n * 10_000, -n, 1L);
        } else if (value instanceof Integer n) {
            return List.of(n * 100, n + 2_000, -n, 1);
        } else if (value instanceof BigDecimal n) {
            return List.of(n.movePointRight(2), n.movePointLeft(2));
        }
        return value instanceof Double n ? List.of(n * 100, n / 100) : List.of();
    }

    private static Object unusualFor(Object scalar) {
        if (scalar instanceof Long n) {
            return n * 1_000_003;
        } else if (scalar instanceof Integer n) {
            return n * 10_007;
        }
        return scalar instanceof String text
                ? " Xy" + text + "/Z:\u00e9.b@c_d-e+f#g|0123456789 abcdefghijklm "
                : scalar;
    }

    private static Object inPlaceOf(Object scalar, String key) {
        try {
            if (scalar instanceof Long) {
                return Long.valueOf(key);
            } else if (scalar instanceof Integer) {
                return Integer.valueOf(key);
            }
            return scalar instanceof UUID ? UUID.fromString(key) : scalar instanceof String ? key : scalar;
        } catch (IllegalArgumentException otherType) {
            return scalar;
        }
    }
}
