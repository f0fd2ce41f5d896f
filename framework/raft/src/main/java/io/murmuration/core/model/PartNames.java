package io.murmuration.core.model;

import java.util.Set;

/**
 * The syntax of {@link Codec#typeParts}. {@code Type#field:form} says that a field reads a form, such as {@code long},
 * or that a value has it there. {@code Type#field[0]:form} says the same of the field's contents. A form may have
 * several names, separated by {@code |}, of which a reader needs any one.
 */
public final class PartNames {

    /** The form of an empty {@code Optional}. */
    public static final String ABSENT = "absent";

    /** The form of a null reference. */
    public static final String NULL = "null";

    private PartNames() {}

    /** Names a form in a field, or in its contents. */
    public static String ofForm(String place, String form) {
        return place + ':' + form;
    }

    /** What follows the name of each type that a version of a migration may convert. */
    public static String ofMigration(String migrated, String version) {
        return "@" + migrated.hashCode() + "." + version;
    }

    /** Reduces a part of a type that a migration may convert to the name that lists that type. Keeps other names. */
    public static String typeIfMigrated(String name) {
        int separator = name.indexOf(Codec.PART_SEPARATOR);
        return name.lastIndexOf('@', separator) < 0 ? name : name.substring(0, separator + 1);
    }

    /** Whether a name is that of a form, and not of a type, a field or a constant. */
    public static boolean isForm(String name) {
        int separator = name.indexOf(Codec.PART_SEPARATOR);
        return separator >= 0 && name.lastIndexOf(':') > separator;
    }

    /** Whether a part is of a class. The others begin with words, such as {@code table orders} or {@code an event}. */
    public static boolean isOfClass(String part) {
        return part.lastIndexOf(' ', part.indexOf(Codec.PART_SEPARATOR)) < 0;
    }

    /** What precedes the form or, in another part, the field or constant. It ends with the separator. */
    public static String placeOf(String part) {
        return part.substring(0, (isForm(part) ? part.lastIndexOf(':') : part.indexOf(Codec.PART_SEPARATOR)) + 1);
    }

    /**
     * Whether neither of two releases reads all that the other writes where a form is.
     *
     * @param lacks the names that one of them lacks, which then include the {@linkplain #placeOf place}
     */
    public static boolean conflicts(String name, Set<String> lacks) {
        return isForm(name) && lacks.contains(placeOf(name));
    }
}
