package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.core.model.hash.Digest;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which parts of an object {@link ValueHasher} reads. A record or bean is read field by field. A class with its
 * own serializer is represented by that serializer's output, unless it may hold a map or set, whose order would show in
 * the output; then its fields are read too. Names are the stored ones. Caches one layout per type. Thread-safe.
 */
public final class HashedParts {
    private static final JavaType UNKNOWN = TypeFactory.unknownType();

    private static final List<Class<?>> HOLDERS =
            List.of(Map.class, Map.Entry.class, Collection.class, scala.collection.Iterable.class);

    private final ObjectMapper mapper;
    private final Map<Key, Layout> layouts = new ConcurrentHashMap<>();
    private final Aliases aliases;
    private final Map<Class<?>, String> names = new ConcurrentHashMap<>();

    record Part(String name, JavaType type, Function<Object, @Nullable Object> getter, boolean ignoredByJackson) {}

    /**
     * How objects of a class are hashed.
     *
     * @param name the class, or empty if equal values may have different classes
     * @param parts sorted by name; null if the serializer's output is hashed
     * @param identified whether the objects are encoded with ids, so that they may form cycles
     */
    record Layout(String name, @Nullable List<Part> parts, boolean identified) {}

    private record Key(JavaType declared, Class<?> type) {}

    public HashedParts(ObjectMapper mapper, Aliases aliases) {
        this.mapper = mapper;
        this.aliases = aliases;
    }

    String nameOf(Class<?> type) {
        return aliases.isEmpty() ? type.getName() : names.computeIfAbsent(type, aliases::stored);
    }

    String nameOf(Enum<?> constant) {
        return aliases.stored(constant.getDeclaringClass(), constant.name());
    }

    /** The stored names of the fields of a class, sorted. */
    public List<String> fieldNames(Class<?> type) {
        return fieldsOf(mapper.constructType(type)).stream().map(Part::name).toList();
    }

    /**
     * Describes what is hashed of a class, under the stored names and independently of the order of declarations.
     * Returns null if equal values can have different hashes: Protobuf writes maps in insertion order, and a field that
     * the class's own serializer omits may be a cache.
     */
    public @Nullable String describe(Class<?> type) {
        if (isProtobuf(type)
                || (!type.isRecord() && !isHolder(type) && hasOwnSerializer(type) && mayHoldHashOrder(type))) {
            return null;
        }
        return nameOf(type) + membersOf(type).keySet();
    }

    /** Maps the description of each constant or hashed field of a class to its stored name. Sorted. */
    public Map<String, String> membersOf(Class<?> type) {
        Map<String, String> members = new TreeMap<>();
        if (type.isEnum()) {
            Aliases.partsOf(type)
                    .forEach(constant -> members.put(aliases.stored(type, constant), aliases.stored(type, constant)));
            return members;
        }
        List<Part> all = new ArrayList<>(fieldsOf(mapper.constructType(type)));
        if (!type.isInterface() && !isHolder(type)) {
            all.addAll(Objects.requireNonNullElse(of(UNKNOWN, type).parts(), List.of()));
        }
        all.stream()
                .filter(part -> !part.ignoredByJackson())
                .forEach(part -> members.put(
                        part.name() + " " + aliases.storedIn(part.type().toCanonical()), part.name()));
        return members;
    }

    /** Whether a class that {@link #describe} accepts is represented by its serializer's output. */
    public boolean isSerialized(Class<?> type) {
        return !type.isEnum()
                && !type.isInterface()
                && !isHolder(type)
                && of(UNKNOWN, type).parts() == null;
    }

    /** Whether a serializer that may not sort sets and maps writes a class or one of its fields. */
    public boolean hasOwnSerializer(Class<?> type) {
        if (Modifier.isAbstract(type.getModifiers())) {
            return scala.collection.Iterable.class.isAssignableFrom(type);
        }
        JsonSerializer<?> serializer = serializerOf(type);
        return serializer instanceof JsonValueSerializer
                || (serializer != null
                        && !TaggedValues.isJacksons(serializer)
                        && !(serializer instanceof ContainerWriter))
                || InstanceFields.of(type).readable().stream()
                        .anyMatch(field -> field.isAnnotationPresent(JsonSerialize.class));
    }

    /** Whether a serializer's output for this class may depend on the order of a hash collection. */
    public boolean mayHoldHashOrder(Class<?> type) {
        return mayHoldHashOrder(mapper.constructType(type), new HashSet<>());
    }

    private boolean mayHoldHashOrder(JavaType type, Set<Class<?>> visited) {
        Class<?> raw = type.getRawClass();
        if (type.isArrayType() || type.isReferenceType() || type.isTypeOrSubTypeOf(List.class)) {
            return type.getContentType() == null || mayHoldHashOrder(type.getContentType(), visited);
        }
        if (raw == Object.class || HOLDERS.stream().anyMatch(type::isTypeOrSubTypeOf)) {
            return true;
        }
        if (raw.isEnum() || InstanceFields.isJdk(raw) || isProtobuf(raw) || !visited.add(raw)) {
            return false;
        }
        return type.isAbstract() || fieldsOf(type).stream().anyMatch(field -> mayHoldHashOrder(field.type(), visited));
    }

    /** A type argument of a declared type, or {@code Object} if it is unknown. */
    JavaType argument(JavaType declared, Class<?> generic, int position) {
        JavaType found = declared.findSuperType(generic);
        return found == null ? UNKNOWN : found.containedTypeOrUnknown(position);
    }

    Layout of(JavaType declared, Class<?> type) {
        return layouts.computeIfAbsent(new Key(declared, type), this::layout);
    }

    private Layout layout(Key key) {
        Class<?> raw = key.type();
        if (raw == Object.class || raw.isHidden()) {
            // A lock or a lambda. The name of a lambda's class differs between JVMs.
            return new Layout("", List.of(), false);
        }
        JsonSerializer<?> serializer = isProtobuf(raw) ? null : serializerOf(raw);
        BeanSerializerBase bean = serializer instanceof BeanSerializerBase found ? found : null;
        boolean own =
                isProtobuf(raw) || (serializer != null && bean == null && !(serializer instanceof UnknownSerializer));
        // A serializer may restore an equal value of another class, except in a sealed type.
        String name = own && SealedTypes.familiesOf(raw).isEmpty() ? "" : nameOf(raw);
        // The getters of a JDK class show all of its contents only if it is a value class.
        boolean jdk = InstanceFields.isJdk(raw);
        if (own ? jdk || !mayHoldHashOrder(raw) : jdk && bean != null && RoundTrip.declares(raw, "equals")) {
            return new Layout(name, null, false);
        }
        JavaType type = key.declared().getRawClass().isAssignableFrom(raw)
                ? mapper.getTypeFactory().constructSpecializedType(key.declared(), raw, true)
                : mapper.constructType(raw);
        List<Part> parts = bean == null || raw.isRecord() ? fieldsOf(type) : properties(type, bean);
        InstanceFields fields = InstanceFields.of(raw);
        boolean onlyTransient = parts.isEmpty()
                && fields.readable().stream().anyMatch(field -> Map.class.isAssignableFrom(field.getType()));
        if (!fields.isComplete() || onlyTransient) {
            throw new IllegalArgumentException("the contents of a " + raw.getName()
                    + " cannot be read. Mark the field that holds it transient, or use a record or a JDK collection.");
        }
        return new Layout(name, parts, bean != null && bean.usesObjectId());
    }

    private @Nullable JsonSerializer<?> serializerOf(Class<?> type) {
        try {
            return mapper.getSerializerProviderInstance().findValueSerializer(type);
        } catch (JsonMappingException | IllegalArgumentException writtenByItsOwner) {
            return null;
        }
    }

    /** The properties that are written, which excludes ignored fields. */
    private List<Part> properties(JavaType type, BeanSerializerBase bean) {
        BeanDescription description = mapper.getSerializationConfig().introspect(type);
        Set<String> written = new HashSet<>();
        bean.properties().forEachRemaining(property -> written.add(property.getName()));
        Map<String, AnnotatedMember> members = new TreeMap<>();
        for (BeanPropertyDefinition property : description.findProperties()) {
            if (written.contains(property.getName()) && property.couldSerialize()) {
                members.put(property.getName(), property.getAccessor());
            }
        }
        if (description.findAnyGetter() != null) {
            members.put("", description.findAnyGetter());
        }
        List<Part> parts = new ArrayList<>();
        members.forEach((name, member) -> {
            member.fixAccess(true);
            parts.add(new Part(name, member.getType(), member::getValue, false));
        });
        return parts;
    }

    /** All fields that are not transient, sorted by name because reflection guarantees no order. */
    List<Part> fieldsOf(JavaType type) {
        return InstanceFields.of(type.getRawClass()).readable().stream()
                .filter(field -> !Modifier.isTransient(field.getModifiers()) && !field.isSynthetic())
                .filter(field -> ReleasedRecords.isHashed(field.getDeclaringClass(), field.getName()))
                .map(field -> new Part(
                        aliases.stored(field.getDeclaringClass(), field.getName()),
                        typeOf(field, type),
                        owner -> InstanceFields.read(field, owner),
                        isIgnored(field)))
                .sorted(Comparator.comparing(Part::name))
                .toList();
    }

    private JavaType typeOf(Field field, JavaType owner) {
        JavaType declaring = Objects.requireNonNullElse(owner.findSuperType(field.getDeclaringClass()), owner);
        return mapper.getTypeFactory().resolveMemberType(field.getGenericType(), declaring.getBindings());
    }

    /** The hash of what an object's own serializer writes. */
    byte[] serializedHash(Object value) {
        try {
            return isProtobuf(value.getClass())
                    ? Digest.sha256().digest((byte[])
                            value.getClass().getMethod("toByteArray").invoke(value))
                    : EscapingGenerator.digest(mapper, WriteMode.CANONICAL, value);
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalArgumentException("a " + value.getClass().getName() + " cannot be encoded: " + e, e);
        }
    }

    private static boolean isHolder(Class<?> type) {
        return HOLDERS.stream().anyMatch(holder -> holder.isAssignableFrom(type));
    }

    private static boolean isIgnored(Field field) {
        JsonIgnoreProperties ofClass = field.getDeclaringClass().getAnnotation(JsonIgnoreProperties.class);
        return field.isAnnotationPresent(JsonIgnore.class)
                || (ofClass != null && List.of(ofClass.value()).contains(field.getName()));
    }

    /** The fields of a generated message include caches that are not transient. The library may be relocated. */
    private static boolean isProtobuf(Class<?> type) {
        for (Class<?> at = type; at != null; at = at.getSuperclass()) {
            if (at.getName().endsWith(".AbstractMessageLite")) {
                return true;
            }
        }
        return false;
    }
}
