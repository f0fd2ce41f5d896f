package io.murmuration.machine.internal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a number that is stored on its own, such as the row of a table, to the class that a release declares. */
public final class BareNumbers {
    /** From the narrowest to the widest. */
    public static final List<Class<?>> CLASSES = List.of(
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            Float.class,
            Double.class,
            BigDecimal.class);

    private BareNumbers() {}

    /** The position of a class in {@link #CLASSES}, given its name, or -1. */
    public static int rankOf(String className) {
        return CLASSES.stream().map(Class::getName).toList().indexOf(className);
    }

    /** Whether one of the {@link #CLASSES} holds every number of another, including infinity. */
    public static boolean holdsAll(Class<?> type, Class<?> stored) {
        int rank = CLASSES.indexOf(stored);
        if (type == Float.class || type == Double.class) {
            return stored == Float.class || rank <= CLASSES.indexOf(type == Float.class ? Short.class : Integer.class);
        }
        return rank <= Math.min(CLASSES.indexOf(type), CLASSES.indexOf(BigInteger.class));
    }

    /** Whether a value is a number of another class than the declared class of numbers. */
    public static boolean differ(Object value, Class<?> declared) {
        return value instanceof Number
                && value.getClass() != declared
                && CLASSES.contains(declared)
                && CLASSES.contains(value.getClass());
    }

    /**
     * The same number in another of the {@link #CLASSES}, or null if that cannot hold it. As for a field, a fraction
     * never becomes an integer, and a floating-point number becomes the decimal that it prints as.
     */
    public static @Nullable Object convert(Number value, Class<?> type) {
        boolean floating = value instanceof Float || value instanceof Double;
        if (type == Double.class || type == Float.class) {
            double near = type == Float.class ? value.floatValue() : value.doubleValue();
            boolean exact = floating
                    ? Double.compare(near, value.doubleValue()) == 0
                    : Double.isFinite(near) && new BigDecimal(near).compareTo(new BigDecimal(value.toString())) == 0;
            return !exact ? null : type == Float.class ? (Object) (float) near : (Object) near;
        }
        if (type == BigDecimal.class && floating) {
            return Double.isFinite(value.doubleValue()) ? BigDecimal.valueOf(value.doubleValue()) : null;
        }
        if (type == BigDecimal.class) {
            return new BigDecimal(value.toString());
        }
        return floating || value instanceof BigDecimal ? null : integer(new BigInteger(value.toString()), type);
    }

    private static @Nullable Object integer(BigInteger value, Class<?> type) {
        int bits = value.bitLength();
        if (type == Byte.class) {
            return bits < Byte.SIZE ? value.byteValue() : null;
        } else if (type == Short.class) {
            return bits < Short.SIZE ? value.shortValue() : null;
        } else if (type == Integer.class) {
            return bits < Integer.SIZE ? value.intValue() : null;
        } else if (type == Long.class) {
            return bits < Long.SIZE ? value.longValue() : null;
        }
        return value;
    }

    /**
     * A value as the declared class if both are numbers, and otherwise the value itself.
     *
     * @throws IllegalArgumentException if that class cannot hold the number
     */
    public static Object as(Object value, Class<?> declared) {
        Object converted = differ(value, declared) ? convert((Number) value, declared) : value;
        if (converted == null) {
            throw new IllegalArgumentException("The stored " + value.getClass().getSimpleName() + " " + value
                    + " would change if read as " + declared.getSimpleName() + ". Declare the former type again.");
        }
        return converted;
    }
}
