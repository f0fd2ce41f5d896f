package io.murmuration.codec;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.Migration;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.internal.TypeFingerprint;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes the application's stored types; see {@link Codec#typeShapes}. The text is stored. It comes from reflection
 * and is sorted, so it depends neither on the JDK, on Jackson nor on the order of declarations. Immutable.
 *
 * <p>A shape is a word and its parts, separated by spaces: {@code record cents:long note:Optional<String>}, {@code enum
 * LONG SHORT} or {@code sealed Card Cash}. The word {@code class} stands for all types whose fields need not be what is
 * written, because annotations or a serializer decide that.
 */
final class TypeShapes {

    /** Their types change with a library's version, or exist only in shards. */
    private static final List<String> LIBRARIES = List.of(
            "io.murmuration.machine.internal.",
            "io.murmuration.sharding.shard.",
            "com.fasterxml.jackson.",
            "org.apache.pekko.",
            "org.pcollections.",
            "kotlin.",
            "scala.");

    private final Aliases aliases;
    private final TypeFactory factory;
    private final Set<Class<?>> described = new HashSet<>();
    private final SortedMap<String, String> shapes = new TreeMap<>();
    private final SortedMap<String, Integer> versions = new TreeMap<>();

    /** {@code walked} has the classes that Jackson writes. Other plain classes are the internals of some type. */
    TypeShapes(CborSerializer cbor, GroupTypes types, Set<Class<?>> walked) {
        this.aliases = cbor.aliases();
        this.factory = cbor.mapper().getTypeFactory();
        Set<Class<?>> stored = new HashSet<>();
        types.stored().forEach(root -> stored.addAll(ReachableClasses.from(root)));
        stored.removeIf(type -> LIBRARIES.stream().anyMatch(type.getName()::startsWith));
        for (Class<?> type : stored) {
            boolean bound = types.isWithinBound(type);
            if (bound || type.isRecord() || walked.contains(type) || type.isEnum() || type.isSealed()) {
                shapes.put(aliases.stored(type), shapeOf(type, bound));
                described.add(type);
            }
        }
        Set<String> names = stored.stream().map(Class::getName).collect(Collectors.toSet());
        for (Migration migration : cbor.migrations().all()) {
            if (migration.current() > 1
                    && IntStream.rangeClosed(1, migration.current())
                            .anyMatch(from -> names.contains(migration.className(from)))) {
                versions.put(aliases.names(migration.type()).get(0), migration.current());
            }
        }
    }

    Map<String, String> shapes() {
        return Collections.unmodifiableMap(shapes);
    }

    /** Version 1 is left out, because data without a migration has that version too. */
    Map<String, Integer> versions() {
        return Collections.unmodifiableMap(versions);
    }

    Map<String, String> otherNames() {
        Map<String, String> written = new TreeMap<>();
        for (Class<?> type : described) {
            String stored = aliases.stored(type);
            aliases.names(type.getName()).stream().skip(1).forEach(name -> written.put(name, stored));
            for (String part : Aliases.partsOf(type)) {
                aliases.names(type, part).stream()
                        .skip(1)
                        .forEach(name -> written.put(stored + Codec.PART_SEPARATOR + name, aliases.stored(type, part)));
            }
        }
        written.keySet().removeAll(shapes.keySet());
        return written;
    }

    Set<Class<?>> described() {
        return described;
    }

    /** The fields of a type, and optionally of the types within it. Those of a library change with its version. */
    TypeFingerprint fingerprintOf(Class<?> type, String prefix, boolean nested) {
        List<String> lines = new ArrayList<>();
        List<String> fields = new ArrayList<>();
        Set<String> migrations = new TreeSet<>();
        for (Class<?> each : nested ? ReachableClasses.from(factory.constructType(type)) : Set.<Class<?>>of(type)) {
            if (described.contains(each) || vendorOf(each).equals(vendorOf(type))) {
                String shape = shapeOf(each, true);
                String owner = each == type ? "" : nameOf(each) + ".";
                lines.add(shape);
                Stream.of(shape.split(" ", -1)).skip(1).forEach(part -> fields.add(owner + part.split(":", -1)[0]));
                String name = aliases.stored(each);
                if (versions.containsKey(name)) {
                    migrations.add("@" + name.hashCode() + "." + versions.get(name));
                }
            }
        }
        Collections.sort(lines);
        migrations.removeIf(prefix::contains);
        return TypeFingerprint.of(prefix + String.join("", migrations), String.join("\n", lines), fields)
                .holding(nested || type.isEnum() ? Map.of() : classesIn(type));
    }

    /** The bytes do not name a field's class, so another release may read them as another one. */
    private Map<String, String> classesIn(Class<?> type) {
        Map<String, String> classes = new TreeMap<>();
        try {
            for (Field field : InstanceFields.of(type).readable()) {
                if (!field.isSynthetic() && !Modifier.isTransient(field.getModifiers())) {
                    addClasses(nameOf(field), factory.constructType(field.getGenericType()), classes);
                }
            }
        } catch (LinkageError | TypeNotPresentException | IllegalArgumentException unresolvable) {
            return Map.of(); // Its shape has no fields either.
        }
        return Collections.unmodifiableMap(classes);
    }

    private void addClasses(String path, JavaType type, Map<String, String> into) {
        Class<?> raw = type.getRawClass();
        membersOf(raw)
                .filter(described::contains)
                .forEach(each -> into.put(each == raw ? path : path + " " + nameOf(each), aliases.stored(each)));
        List<JavaType> inner = type.isArrayType()
                ? List.of(type.getContentType())
                : type instanceof ResolvedRecursiveType
                        ? List.of()
                        : type.getBindings().getTypeParameters();
        for (int index = 0; index < inner.size(); index++) {
            boolean isWrapper = inner.size() == 1 && !described.contains(raw);
            addClasses(isWrapper ? path : path + " " + index, inner.get(index), into);
        }
    }

    private static List<String> vendorOf(Class<?> type) {
        return Stream.of(type.getPackageName().split("\\.", -1)).limit(2).toList();
    }

    private String shapeOf(Class<?> type, boolean bound) {
        if (type.isEnum()) {
            return line(
                    "enum",
                    Stream.of(type.getFields()).filter(Field::isEnumConstant).map(this::nameOf));
        }
        if (SealedTypes.isFamily(type) && Modifier.isAbstract(type.getModifiers())) {
            return line("sealed", membersOf(type).map(this::nameOf).distinct());
        }
        try {
            JavaType owner = factory.constructType(type);
            return line(
                    type.isRecord() && !bound && !TypeParts.hasJacksonAnnotations(type) ? "record" : "class",
                    InstanceFields.of(type).readable().stream()
                            .filter(field -> !field.isSynthetic() && !Modifier.isTransient(field.getModifiers()))
                            .map(field -> nameOf(field) + ":"
                                    + nameOf(factory.resolveMemberType(
                                            field.getGenericType(),
                                            owner.findSuperType(field.getDeclaringClass())
                                                    .getBindings()))));
        } catch (LinkageError | TypeNotPresentException | IllegalArgumentException unresolvable) {
            return "class"; // an optional dependency is missing, which its serializer does not need
        }
    }

    /** Unlike {@link SealedTypes#members}, it accepts equal simple names, as another serializer may. */
    private static Stream<Class<?>> membersOf(Class<?> type) {
        return SealedTypes.isFamily(type)
                ? Stream.of(type.getPermittedSubclasses()).flatMap(TypeShapes::membersOf)
                : Stream.of(type);
    }

    private static String line(String word, Stream<String> parts) {
        return Stream.concat(Stream.of(word), parts.sorted()).collect(Collectors.joining(" "));
    }

    private String nameOf(Field field) {
        JsonProperty renamed = field.getAnnotation(JsonProperty.class);
        String name = renamed == null || renamed.value().isEmpty()
                ? aliases.stored(field.getDeclaringClass(), field.getName())
                : renamed.value();
        return name.replaceAll("[\\s:]", "_");
    }

    private String nameOf(Class<?> type) {
        return aliases.memberNames(type).get(0);
    }

    private String nameOf(JavaType type) {
        if (type.isArrayType()) {
            return nameOf(type.getContentType()) + "[]";
        }
        String arguments = type.getBindings().getTypeParameters().stream()
                .map(this::nameOf)
                .collect(Collectors.joining(","));
        return nameOf(type.getRawClass()) + (arguments.isEmpty() ? "" : "<" + arguments + ">");
    }
}
