package io.murmuration.codec;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.codec.cbor.DataClass;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.Migration;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.PartNames;
import io.murmuration.machine.internal.StoredRelations;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names the parts of types that another version of the application may lack; see {@link Codec#typeParts}. */
final class TypeParts {

    /** How deep the contents of two classes with different names are compared. Types may be recursive. */
    private static final int CONTENTS_DEPTH = 3;

    /** The application's classes are compared by their manifests, which those of the JDK may not have. */
    private static final FieldTypes ROWS =
            new FieldTypes(type -> InstanceFields.isJdk(type) ? type.getSimpleName() : "record");

    private final Aliases aliases;
    private final Set<Class<?>> types;
    private final Set<Class<?>> dataClasses;

    /** What precedes the names of each type's parts. */
    private final Map<Class<?>, String> prefixes = new HashMap<>();

    private final Map<Class<?>, String> fingerprints = new HashMap<>();
    private final Set<String> plain = new HashSet<>();
    private final Set<String> tables;
    private final Map<String, JavaType> rows;
    private final Map<String, List<JavaType>> outputs;
    /** The classes that migrations rename, by the Java names of their results. */
    private final Map<String, Set<String>> renamed = new HashMap<>();

    private final FieldTypes forms = new FieldTypes(this::formOf);
    private final Map<Class<?>, String> classForms = new ConcurrentHashMap<>();

    /** The types of the fields that members compare. Those of a library change with its version. */
    private final Map<Class<?>, Map<String, JavaType>> fieldTypes = new HashMap<>();

    /**
     * A migration may rename the parts of any type within its class, and still reads the former ones. Such a type
     * therefore gets another prefix with each version, so that only members with the same migrations compare its parts.
     */
    TypeParts(CborSerializer cbor, Set<Class<?>> types, GroupTypes group, TypeShapes shapes) {
        this.tables = group.tables();
        this.rows = group.rows;
        this.outputs = new HashMap<>();
        if (group.hasEntities()) {
            outputs.put("effect", List.of()); // Unlike events, effects are read without a declaration of any.
            outputs.putAll(group.outputs);
        }
        this.aliases = cbor.aliases();
        this.types = types;
        this.dataClasses =
                types.stream().filter(type -> isWrittenByFields(cbor, type)).collect(Collectors.toSet());
        types.forEach(type -> prefixes.put(type, aliases.stored(type)));
        for (Migration migration : cbor.migrations().all()) {
            Set<String> results = new HashSet<>();
            for (int from = 1; migration.current() > 1 && from <= migration.current(); from++) {
                results.add(migration.className(from));
            }
            results.forEach(result ->
                    renamed.computeIfAbsent(result, any -> new HashSet<>()).add(migration.type()));
            String version =
                    PartNames.ofMigration(aliases.names(migration.type()).get(0), "" + migration.current());
            types.stream()
                    .filter(type -> results.contains(type.getName()))
                    .flatMap(type -> ReachableClasses.from(cbor.mapper().constructType(type)).stream())
                    .distinct()
                    .forEach(type -> prefixes.computeIfPresent(type, (any, prefix) -> prefix + version));
        }
        for (Class<?> type : shapes.described()) {
            if (types.contains(type)
                    && (type.isRecord() || dataClasses.contains(type))
                    && !hasJacksonAnnotations(type)) {
                fieldTypes.put(type, typesOfFields(cbor.mapper().constructType(type)));
            }
        }
        for (Class<?> type : group.hasEntities() ? shapes.described() : Set.<Class<?>>of()) {
            boolean visible =
                    !group.isWithinBound(type) && (type.isRecord() || type.isEnum() || dataClasses.contains(type));
            boolean family = SealedTypes.isFamily(type) && Modifier.isAbstract(type.getModifiers());
            if (family) {
                continue;
            }
            String fingerprint =
                    shapes.fingerprintOf(type, prefixOf(type), !visible).text();
            if (!visible || !types.contains(type) || hasJacksonAnnotations(type) || ignoresUnknown(cbor, type)) {
                fingerprints.put(type, fingerprint);
            } else {
                plain.add(fingerprint);
            }
        }
    }

    private static Map<String, JavaType> typesOfFields(JavaType owner) {
        Map<String, JavaType> found = new HashMap<>();
        for (Field field : fieldsOf(owner.getRawClass())) {
            TypeBindings bindings =
                    owner.findSuperType(field.getDeclaringClass()).getBindings();
            found.put(
                    field.getName(), TypeFactory.defaultInstance().resolveMemberType(field.getGenericType(), bindings));
        }
        return found;
    }

    private static List<Field> fieldsOf(Class<?> type) {
        DataClass data = DataClass.of(type);
        return data == null ? InstanceFields.of(type).readable() : data.fields();
    }

    /** The bytes do not name a field's class, so one of another name reads them if it has the same contents. */
    private @Nullable String formOf(Class<?> type) {
        return !prefixOf(type).equals(aliases.stored(type))
                ? null
                : classForms.computeIfAbsent(
                        type,
                        any -> aliases.memberNames(type).get(0) + "|"
                                + Integer.toHexString(contentsOf(type, 0).hashCode()));
    }

    private String contentsOf(Class<?> type, int depth) {
        if (depth == CONTENTS_DEPTH) {
            return "";
        }
        Map<String, String> parts = new TreeMap<>();
        if (type.isEnum()) {
            Aliases.partsOf(type).forEach(constant -> parts.put(aliases.stored(type, constant), ""));
        } else if (SealedTypes.isFamily(type) && !InstanceFields.isJdk(type)) {
            SealedTypes.members(type)
                    .forEach(member -> parts.put(aliases.memberNames(member).get(0), ""));
        } else if (fieldTypes.containsKey(type)) {
            FieldTypes nested =
                    new FieldTypes(inner -> contentsOf(inner, depth + 1).hashCode() + "");
            fieldTypes.get(type).forEach((field, declared) -> {
                Set<String> names = new TreeSet<>();
                nested.declare("", declared, names);
                parts.put(aliases.stored(type, field), names.toString());
            });
        } else {
            return aliases.memberNames(type).get(0);
        }
        return parts.toString();
    }

    /** The cause may also be a supertype, a mix-in or the mapper's configuration. */
    private static boolean ignoresUnknown(CborSerializer cbor, Class<?> type) {
        DeserializationConfig config = cbor.mapper().getDeserializationConfig();
        var ignorals = config.getDefaultPropertyIgnorals(
                type, config.introspectClassAnnotations(type).getClassInfo());
        return !type.isEnum()
                && (!config.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        || (ignorals != null && ignorals.getIgnoreUnknown()));
    }

    /** What a member needs besides manifests and parts to use the results of this release. */
    Stream<String> ofResults() {
        return Stream.concat(fingerprints.values().stream(), tables.stream().map(StoredRelations::label));
    }

    Set<String> fingerprints() {
        return Set.copyOf(fingerprints.values());
    }

    Set<String> plainFingerprints() {
        return Set.copyOf(plain);
    }

    boolean hasFingerprints() {
        return !fingerprints.isEmpty();
    }

    /** Adds those of the value's own class and its supertypes. */
    void collectFingerprints(@Nullable Object value, Set<String> into) {
        fingerprints.forEach((type, fingerprint) -> {
            if (type.isInstance(value)) {
                into.add(fingerprint);
            }
        });
    }

    /** The constants, permitted classes and components of the types, with their aliases and their forms. */
    Set<String> declared() {
        Set<String> parts = new HashSet<>();
        for (Class<?> type : types) {
            List<String> names = new ArrayList<>();
            if (hasJacksonAnnotations(type)) {
                continue;
            }
            if (type.isEnum() || type.isRecord() || dataClasses.contains(type)) {
                Aliases.partsOf(type).forEach(part -> names.addAll(aliases.names(type, part)));
            } else if (SealedTypes.isFamily(type)) {
                SealedTypes.members(type).forEach(member -> names.addAll(aliases.memberNames(member)));
            } else {
                continue;
            }
            parts.add(name(type, ""));
            names.forEach(part -> parts.add(name(type, part)));
            fieldTypes
                    .getOrDefault(type, Map.of())
                    .forEach((field, declared) -> aliases.names(type, field)
                            .forEach(part -> forms.declare(name(type, part), declared, parts)));
        }
        rows.forEach((table, type) -> ROWS.declare(placeOfRows(table), type, parts));
        outputs.forEach((use, all) -> all.forEach(type -> ROWS.declare(placeOfOutputs(use), type, parts)));
        outputs.keySet().forEach(use -> {
            parts.add(nameOfOutput(use, ""));
            classesOf(use)
                    .map(Class::getName)
                    .flatMap(type -> Stream.concat(Stream.of(type), renamed.getOrDefault(type, Set.of()).stream()))
                    .flatMap(type -> aliases.names(type).stream())
                    .forEach(type -> parts.add(nameOfOutput(use, type)));
        });
        return Set.copyOf(parts);
    }

    List<String> ofRows(String table) {
        return rows.containsKey(table) ? ROWS.ownForm(placeOfRows(table), rows.get(table)) : List.of();
    }

    /**
     * What a member needs to take a value as an effect or event: the form of a class of the JDK, and the declaration of
     * any other class. Knowing its manifest is not enough, because the member may have it only as a reply or a row.
     */
    List<String> ofOutput(String use, Object value) {
        Stream<String> bare = outputs.getOrDefault(use, List.of()).stream()
                .filter(type -> InstanceFields.isJdk(type.getRawClass()) && type.isTypeOrSuperTypeOf(value.getClass()))
                .flatMap(type -> ROWS.ownForm(placeOfOutputs(use), type).stream());
        return Stream.concat(
                        bare,
                        classesOf(use)
                                .filter(type -> type.isInstance(value))
                                .map(type -> nameOfOutput(use, aliases.stored(type))))
                .toList();
    }

    private Stream<Class<?>> classesOf(String use) {
        return outputs.getOrDefault(use, List.of()).stream()
                .<Class<?>>map(JavaType::getRawClass)
                .filter(type -> !InstanceFields.isJdk(type))
                .flatMap(type -> SealedTypes.members(type).stream());
    }

    private static String nameOfOutput(String use, String type) {
        return "an " + use + Codec.PART_SEPARATOR + type;
    }

    private static String placeOfOutputs(String use) {
        return nameOfOutput(use, "value");
    }

    private static String placeOfRows(String table) {
        return StoredRelations.label(table) + Codec.PART_SEPARATOR + "row";
    }

    private static boolean isWrittenByFields(CborSerializer cbor, Class<?> type) {
        try {
            return DataClass.of(type) != null
                    && !SealedTypes.isFamily(type)
                    && !hasJacksonAnnotations(type)
                    && cbor.plainMapper().getSerializerProviderInstance().findValueSerializer(type)
                            instanceof BeanSerializerBase;
        } catch (JsonMappingException unwritable) {
            return false;
        }
    }

    /** Annotations may rename parts or ignore unknown ones, so their Java names say nothing about the bytes. */
    static boolean hasJacksonAnnotations(Class<?> type) {
        return !InstanceFields.isJdk(type)
                && Stream.<AnnotatedElement>concat(Stream.of(type), Stream.of(type.getDeclaredFields()))
                        .flatMap(element -> Stream.of(element.getAnnotations()))
                        .anyMatch(
                                annotation -> annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class));
    }

    /**
     * Adds the parts that a value uses. An empty {@code Optional} component is not written, so it is not used.
     *
     * @param converted the classes whose migrations have run. Their bytes had other parts, so within them only the
     *     types are named, which is enough to notice that a release would drop their fields
     */
    void collect(@Nullable Object value, Predicate<Class<?>> converted, Set<String> into) {
        collectFingerprints(value, into);
        if (value != null && converted.test(SealedTypes.classOf(value))) {
            Set<String> within = new HashSet<>();
            collect(value, any -> false, within);
            within.forEach(name -> into.add(PartNames.typeIfMigrated(name)));
        } else if (value instanceof Optional<?> optional) {
            collect(optional.orElse(null), converted, into);
        } else if (value instanceof Map<?, ?> map) {
            collect(map.keySet(), converted, into);
            collect(map.values(), converted, into);
        } else if (value instanceof Collection<?> elements) {
            elements.forEach(element -> collect(element, converted, into));
        } else if (value instanceof Object[] array) {
            collect(Arrays.asList(array), converted, into);
        } else if (value instanceof Enum
                || value instanceof Record
                || (value != null && dataClasses.contains(value.getClass()))) {
            Class<?> type = SealedTypes.classOf(value);
            SealedTypes.familiesOf(type)
                    .forEach(family ->
                            into.add(name(family, aliases.memberNames(type).get(0))));
            if (value instanceof Enum<?> constant) {
                into.add(name(type, aliases.stored(type, constant.name())));
                return;
            }
            for (Field field : fieldsOf(type)) {
                Object component = InstanceFields.read(field, value);
                String part = name(type, aliases.stored(type, field.getName()));
                JavaType declared = fieldTypes.getOrDefault(type, Map.of()).get(field.getName());
                if (declared != null) {
                    forms.collect(part, declared, component, into);
                }
                if (!RoundTrip.isEmptyOptional(component)) {
                    into.add(part);
                    collect(component, converted, into);
                }
            }
        }
    }

    private String name(Class<?> type, String part) {
        return prefixOf(type) + Codec.PART_SEPARATOR + part;
    }

    private String prefixOf(Class<?> type) {
        return prefixes.containsKey(type) ? prefixes.get(type) : aliases.stored(type);
    }
}
