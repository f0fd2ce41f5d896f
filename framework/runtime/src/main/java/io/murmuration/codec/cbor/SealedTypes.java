package io.murmuration.codec.cbor;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Inspects families of types: a sealed type and the classes that it permits. Encoded bytes identify a member by its
 * simple name, so they stay readable when it moves to another package. A family with duplicate simple names is
 * rejected.
 */
public final class SealedTypes {
    private SealedTypes() {}

    /**
     * Whether the encoding of this type must name each value's class. An enum whose constants have bodies is also
     * sealed, but counts as one type.
     *
     * @return true for a sealed interface or class outside the JDK
     */
    public static boolean isFamily(Class<?> type) {
        return type.isSealed() && !type.isEnum() && !type.getName().startsWith("java.");
    }

    /**
     * Lists all classes that a value of a family can have.
     *
     * @return the permitted classes in declaration order, with nested families expanded in place
     * @throws IllegalArgumentException if two have the same simple name
     */
    public static List<Class<?>> members(Class<?> family) {
        Set<Class<?>> members = new LinkedHashSet<>();
        collect(family, members);
        Map<String, Class<?>> byName = new HashMap<>();
        for (Class<?> member : members) {
            Class<?> other = byName.putIfAbsent(name(member), member);
            if (other != null) {
                throw new IllegalArgumentException("The sealed type " + family.getName() + " permits two types named "
                        + name(member) + ": " + other.getName() + " and " + member.getName()
                        + ". Their encoded values could not be told apart; rename one of them.");
            }
        }
        return List.copyOf(members);
    }

    /** Lists the families that a class belongs to, directly or indirectly. */
    public static List<Class<?>> familiesOf(Class<?> type) {
        List<Class<?>> families = new ArrayList<>();
        climb(type, families);
        return families;
    }

    /** The class that a value is encoded as. An enum constant with a body has an anonymous class, which is not used. */
    public static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /**
     * The name of a member in encoded bytes.
     *
     * @return its simple name, or that of the enum for the anonymous class of an enum constant
     */
    public static String name(Class<?> member) {
        Class<?> above = member.getSuperclass();
        return above != null && above.isEnum() ? above.getSimpleName() : member.getSimpleName();
    }

    private static void collect(Class<?> type, Set<Class<?>> into) {
        if (!isFamily(type)) {
            into.add(type);
            return;
        }
        if (!Modifier.isAbstract(type.getModifiers())) {
            into.add(type);
        }
        for (Class<?> permitted : type.getPermittedSubclasses()) {
            collect(permitted, into);
        }
    }

    private static void climb(Class<?> type, List<Class<?>> families) {
        List<Class<?>> above = new ArrayList<>(List.of(type.getInterfaces()));
        if (type.getSuperclass() != null) {
            above.add(type.getSuperclass());
        }
        for (Class<?> each : above) {
            if (isFamily(each) && !families.contains(each)) {
                families.add(each);
            }
            climb(each, families);
        }
    }
}
