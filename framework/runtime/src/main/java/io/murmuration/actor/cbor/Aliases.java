package io.murmuration.actor.cbor;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.murmuration.codec.cbor.DataClass;
import io.murmuration.codec.cbor.ReleasedRecords;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.machine.internal.StoredConstants;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names under which renamed packages, classes, record components and enum constants are stored. The first alias is
 * written, hashed and announced in place of the Java name, so other nodes cannot tell that anything was renamed. The
 * other aliases and the Java name are only read. Immutable.
 */
public final class Aliases {
    /** The configuration path. */
    public static final String PATH = "pekko.serialization.jackson.murmuration-cbor.aliases";

    static final Aliases NONE = new Aliases();

    private static final String WORD = "\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*";
    private static final String NAME = WORD + "(?:\\." + WORD + ")*";
    private static final Pattern NAME_IN_TEXT = Pattern.compile("(\\[L)?(" + NAME + ")");
    private static final String PACKAGE = ".*";

    /** By class name, or by package name with a trailing dot. */
    private final Map<String, List<String>> types = new TreeMap<>();

    /** By {@code Class#part}. */
    private final Map<String, List<String>> parts = new TreeMap<>();

    private Aliases() {}

    /**
     * Reads the aliases, without looking for their classes.
     *
     * @throws IllegalArgumentException if an entry is malformed
     */
    static Aliases of(ConfigObject entries) {
        Aliases aliases = new Aliases();
        entries.forEach((key, value) -> {
            if (key.matches(NAME + "#" + WORD)) {
                aliases.parts.put(key, names(key, value, WORD, "the former name, without its class"));
            } else if (key.matches(NAME + "\\.\\*")) {
                List<String> names = names(key, value, NAME + "\\.\\*", "the former package, followed by .*");
                aliases.types.put(
                        prefix(key), names.stream().map(Aliases::prefix).toList());
            } else if (key.matches(NAME)) {
                aliases.types.put(key, names(key, value, NAME, "the former class name"));
            } else {
                throw invalid(key, "is not of the form \"a.Class\", \"a.Class#component\" or \"a.package.*\".");
            }
        });
        return aliases;
    }

    private static String prefix(String packageName) {
        return packageName.substring(0, packageName.length() - 1);
    }

    private static List<String> names(String key, ConfigValue value, String pattern, String expected) {
        Object given = value.unwrapped();
        if (given instanceof Map) {
            throw invalid(key, "is an object. Put a key that contains dots in quotes.");
        }
        List<?> names =
                given instanceof List<?> list ? list : Stream.ofNullable(given).toList();
        if (names.isEmpty() || !names.stream().allMatch(each -> each instanceof String name && name.matches(pattern))) {
            throw invalid(key, "has the value " + given + ". Give " + expected + ", or a list of such names.");
        }
        return names.stream().map(String.class::cast).toList();
    }

    private static IllegalArgumentException invalid(String key, String problem) {
        return new IllegalArgumentException("The entry \"" + key + "\" of " + PATH + " " + problem);
    }

    public boolean isEmpty() {
        return types.isEmpty() && parts.isEmpty();
    }

    /** The names under which a class is read, starting with the one that is written. */
    public List<String> names(String className) {
        return withLast(configured(className), className);
    }

    /** The names under which a component or constant is read, starting with the one that is written. */
    public List<String> names(Class<?> type, String part) {
        List<String> given = configured(type, part);
        boolean taken = !parts.isEmpty()
                && partsOf(type).stream()
                        .anyMatch(each -> configured(type, each).contains(part));
        return taken && !given.isEmpty() ? given : withLast(given, part);
    }

    /** The name under which a class is written. */
    public String stored(Class<?> type) {
        return types.isEmpty() ? type.getName() : names(type.getName()).get(0);
    }

    /** The name under which a component or constant is written. */
    public String stored(Class<?> type, String part) {
        List<String> given = configured(type, part);
        return given.isEmpty() ? part : given.get(0);
    }

    /** Replaces each class name in a text, such as a generic type, with the name under which it is written. */
    public String storedIn(String text) {
        return types.isEmpty() ? text : replaceNames(text, name -> names(name).get(0));
    }

    /** The simple names under which a member of a sealed type is read, starting with the one that is written. */
    public List<String> memberNames(Class<?> member) {
        Class<?> above = member.getSuperclass();
        Class<?> named = above != null && above.isEnum() ? above : member;
        String simple = named.getSimpleName();
        return names(named.getName()).stream()
                .map(name -> name.equals(named.getName()) || name.endsWith("." + simple) || name.endsWith("$" + simple)
                        ? simple
                        : name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1))
                .distinct()
                .toList();
    }

    /** The known class that has this alias, or else the name itself. */
    String current(String stored, Predicate<String> known) {
        List<String> candidates = new ArrayList<>();
        types.forEach((key, names) -> names.stream()
                .filter(name -> covers(name, stored))
                .forEach(name -> candidates.add(key + stored.substring(name.length()))));
        return candidates.stream()
                .filter(name -> configured(name).contains(stored) && known.test(name))
                .findFirst()
                .orElse(stored);
    }

    static String replaceNames(String text, UnaryOperator<String> replacement) {
        return NAME_IN_TEXT
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        (found.group(1) == null ? "" : found.group(1)) + replacement.apply(found.group(2))));
    }

    private List<String> configured(String className) {
        return types.entrySet().stream()
                .filter(each -> covers(each.getKey(), className))
                .max(Comparator.comparingInt(each -> each.getKey().length()))
                .map(each -> each.getValue().stream()
                        .map(name -> name + className.substring(each.getKey().length()))
                        .toList())
                .orElse(List.of());
    }

    private List<String> configured(Class<?> type, String part) {
        return parts.isEmpty() ? List.of() : parts.getOrDefault(type.getName() + "#" + part, List.of());
    }

    /** A package covers its subpackages, and a class its nested classes. */
    private static boolean covers(String key, String className) {
        return key.endsWith(".") ? className.startsWith(key) : className.equals(key) || className.startsWith(key + "$");
    }

    private static List<String> withLast(List<String> names, String last) {
        return Stream.concat(names.stream(), Stream.of(last)).distinct().toList();
    }

    /** The names of the components of a record or data class, or of an enum's constants. */
    public static List<String> partsOf(Class<?> type) {
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .toList();
        }
        DataClass data = DataClass.of(type);
        if (data != null) {
            return data.fields().stream().map(Field::getName).toList();
        }
        return type.isRecord()
                ? ReleasedRecords.componentsOf(type).stream()
                        .map(RecordComponent::getName)
                        .toList()
                : List.of();
    }

    /**
     * Checks that every key names something, and that the classes of a group can be told apart.
     *
     * @throws IllegalArgumentException for the first problem
     */
    void check(ClassLoader loader, Collection<Class<?>> ofGroup) {
        for (String key : types.keySet()) {
            if (key.endsWith(".") ? !hasPackage(loader, key, ofGroup) : find(loader, key) == null) {
                throw missing(key.endsWith(".") ? prefix(key) + PACKAGE : key);
            }
        }
        parts.keySet().forEach(key -> checkPart(loader, key));
        parts.keySet().stream()
                .flatMap(key -> Stream.ofNullable(find(loader, key.substring(0, key.indexOf('#')))))
                .forEach(type -> StoredConstants.register(type, name -> stored(type, name)));
        if (types.isEmpty()) {
            return;
        }
        Map<String, String> owners = new HashMap<>();
        for (Class<?> type : ofGroup) {
            List<String> given = configured(type.getName());
            (given.isEmpty() ? List.of(type.getName()) : given).forEach(name -> claim(owners, name, type.getName()));
            if (SealedTypes.isFamily(type)) {
                Map<String, String> members = new HashMap<>();
                SealedTypes.members(type)
                        .forEach(member -> claim(members, memberNames(member).get(0), member.getName()));
            }
        }
    }

    private void checkPart(ClassLoader loader, String key) {
        Class<?> type = find(loader, key.substring(0, key.indexOf('#')));
        if (type == null) {
            throw missing(key);
        }
        List<String> all = partsOf(type);
        if (!all.contains(key.substring(key.indexOf('#') + 1))) {
            throw invalid(
                    key,
                    "names no record component or enum constant; the class has " + all
                            + ". The key is the current name, and the value the former one.");
        }
        Map<String, String> owners = new HashMap<>();
        all.forEach(part -> names(type, part).forEach(name -> claim(owners, name, type.getName() + "#" + part)));
    }

    private static void claim(Map<String, String> owners, String name, String owner) {
        String other = owners.putIfAbsent(name, owner);
        if (other != null && !other.equals(owner)) {
            throw new IllegalArgumentException("Both " + other + " and " + owner + " would be stored as " + name
                    + ". Give the newer one an unused name in " + PATH + ".");
        }
    }

    private static IllegalArgumentException missing(String key) {
        return invalid(
                key,
                "names nothing on the class path. The key is the current name, and the value the former one. Write a"
                        + " nested class as a.Outer$Inner, and a package as a.package.*.");
    }

    /** A jar need not list its directories, so the loaded classes count too. */
    private static boolean hasPackage(ClassLoader loader, String prefix, Collection<Class<?>> ofGroup) {
        Set<String> loaded = new HashSet<>();
        ofGroup.forEach(type -> loaded.add(type.getName()));
        Stream.of(loader.getDefinedPackages()).forEach(each -> loaded.add(each.getName() + "."));
        return loaded.stream().anyMatch(name -> name.startsWith(prefix))
                || loader.getResource(prefix.replace('.', '/')) != null;
    }

    /** Finds a class that the configuration names. Never call it with a stored name. */
    public static @Nullable Class<?> find(ClassLoader loader, String name) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException | NoClassDefFoundError absent) {
            return null;
        }
    }
}
