package io.murmuration.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.Manifest;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.ReleasedRecords;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.hash.Digest;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a group's replies are encoded, and hashes the description. Nodes compare the hash, so any change to the
 * description's wording is a compatibility change. Not thread-safe.
 *
 * <p>The description has one line per type, sorted by name: its kind, its contents and the names they are written
 * under. It consists only of names and version numbers and does not depend on hash order, so all processes that run the
 * same classes get the same hash, unless their JDKs may print a number in them differently. JDK types and types with a
 * custom serializer are opaque, so their contents are not described recursively.
 */
final class ReplyShape {
    /**
     * The version of the reply comparison. Raise it whenever OutcomeChain or the output of murmuration-cbor changes.
     */
    private static final int CHAIN_VERSION = 3;

    /** Bounds the walk of a recursive type whose type arguments grow at each level. */
    private static final int TYPES_MAX = 10_000;

    /** Earlier releases compare the text of their JDK. */
    private static final String FLOAT_KEYS = "floats as keys have their shortest text\n";

    /** A custom serializer may print a number, and JDKs print this one differently from 19 on. */
    private static final String PRINTED_FLOATS = "floats as text are like " + Double.valueOf("2e23") + "\n";

    /** Earlier releases can fail to verify a reply with many keys. They hash it as lost, also in their snapshots. */
    private static final String MAP_KEYS = "maps may have any keys\n";

    /** Earlier releases compare a list with its order, and a view without. */
    private static final String VIEWS = "views are like lists\n";

    private final CborSerializer cbor;
    private final ObjectMapper mapper;
    private final TypeFactory factory;
    private final GroupTypes types;
    private final NavigableMap<String, String> lines = new TreeMap<>();
    private final Set<String> notes = new TreeSet<>();

    ReplyShape(CborSerializer cbor, GroupTypes types) {
        this(cbor, types, types.replies());
        if (types.replies().stream().anyMatch(ReachableClasses::includeMaps)) {
            notes.add(MAP_KEYS);
        }
    }

    /** Describes other types of the group in the same way. */
    ReplyShape(CborSerializer cbor, GroupTypes types, Set<JavaType> described) {
        this.cbor = cbor;
        this.mapper = cbor.mapper();
        this.factory = mapper.getTypeFactory();
        this.types = types;
        described.stream().sorted(Comparator.comparing(JavaType::toCanonical)).forEach(this::reply);
        if (described.stream().anyMatch(ReachableClasses::includeViews)) {
            notes.add(VIEWS);
        }
    }

    /** The hash of the description. Never 0, which means no shape. */
    long hash() {
        byte[] words = toString().getBytes(StandardCharsets.UTF_8);
        long hash = ByteBuffer.wrap(Digest.sha256().digest(words)).getLong();
        return hash == 0 ? 1 : hash;
    }

    @Override
    public String toString() {
        StringBuilder words = new StringBuilder("chain " + CHAIN_VERSION + ", Jackson " + PackageVersion.VERSION + " "
                + mapper.getSerializationConfig().getSerializationFeatures() + "\n");
        // With the stored names, so that a class with an alias keeps its shape.
        NavigableMap<String, String> stored = new TreeMap<>();
        lines.forEach((name, what) ->
                stored.put(cbor.aliases().storedIn(name), cbor.aliases().storedIn(what)));
        stored.forEach(
                (name, what) -> words.append(name).append(": ").append(what).append('\n'));
        notes.forEach(words::append);
        return words.toString();
    }

    private void noteFloats(JavaType type, String note) {
        if (ReachableClasses.includeFloats(type)) {
            notes.add(note);
        }
    }

    /** Describes a top-level reply type. As in {@link GroupTypes}, a sealed type is described member by member. */
    private void reply(JavaType type) {
        if (types.bound().containsKey(type)) {
            lines.put("reply " + type.toCanonical(), "of another serializer");
            noteFloats(type, PRINTED_FLOATS);
        } else if (type.containedTypeCount() == 0 && SealedTypes.isFamily(type.getRawClass())) {
            for (Class<?> member : SealedTypes.members(type.getRawClass())) {
                if (member.equals(type.getRawClass())) {
                    visit(type);
                } else {
                    reply(factory.constructSpecializedType(type, member));
                }
            }
        } else {
            lines.put("reply " + type.toCanonical(), "of murmuration-cbor" + versions(type));
            visit(type);
        }
    }

    /** The manifest is hashed with each reply, so its versions belong to the shape. */
    private String versions(JavaType type) {
        Map<String, Integer> versions =
                Manifest.parse(cbor.migrations().manifestOf(type)).versions();
        return versions.isEmpty() ? "" : ", versions " + versions;
    }

    private void visit(JavaType type) {
        if (lines.size() >= TYPES_MAX || lines.putIfAbsent(type.toCanonical(), "") != null) {
            return;
        }
        List<JavaType> held = new ArrayList<>();
        lines.put(type.toCanonical(), describe(type, held));
        held.forEach(this::visit);
    }

    private String describe(JavaType type, List<JavaType> held) {
        Class<?> raw = type.getRawClass();
        held.addAll(type.getBindings().getTypeParameters());
        if (type.isContainerType() || type.isReferenceType()) {
            if (type.getKeyType() != null) {
                held.add(type.getKeyType());
                noteFloats(
                        type.getKeyType(),
                        type.getKeyType().isTypeOrSubTypeOf(Number.class) ? FLOAT_KEYS : PRINTED_FLOATS);
            }
            if (type.getContentType() != null) {
                held.add(type.getContentType());
            }
            return "holds others";
        }
        if (raw.isEnum()) {
            return "enum "
                    + Arrays.stream(raw.getFields())
                            .filter(Field::isEnumConstant)
                            .map(each -> cbor.aliases().stored(raw, each.getName()))
                            .toList();
        }
        if (raw.isPrimitive() || raw.getName().startsWith("java.")) {
            return "a value";
        }
        return (raw.isSealed() ? "permits " + permitted(type, held) + ", " : "") + contents(type, held);
    }

    private List<String> permitted(JavaType type, List<JavaType> held) {
        List<String> names = new ArrayList<>();
        for (Class<?> member : type.getRawClass().getPermittedSubclasses()) {
            names.add(member.getName());
            held.add(factory.constructType(member));
        }
        return names;
    }

    /** Lists both declared and written components, because annotations can rename, move or omit one. */
    private String contents(JavaType type, List<JavaType> held) {
        BeanSerializerBase bean = bean(type);
        // The description does not show how these are written.
        if (type.isAbstract() ? !type.getRawClass().isSealed() : bean == null) {
            noteFloats(type, PRINTED_FLOATS);
        }
        if (bean == null) {
            return "written by a serializer of its own, fields " + fields(type.getRawClass());
        }
        List<String> written = new ArrayList<>();
        bean.properties().forEachRemaining(each -> {
            written.add(each.getName() + " " + each.getType().toCanonical());
            held.add(each.getType());
            if (each.getAnnotation(JsonFormat.class) != null || each.getAnnotation(JsonSerialize.class) != null) {
                noteFloats(each.getType(), PRINTED_FLOATS);
            }
        });
        return type.getRawClass().isRecord()
                ? "record " + components(type.getRawClass()) + ", written " + written
                : "class, written " + written;
    }

    private List<String> components(Class<?> raw) {
        return ReleasedRecords.componentsOf(raw).stream()
                .map(each -> cbor.aliases().stored(raw, each.getName()) + " "
                        + each.getGenericType().getTypeName())
                .toList();
    }

    /** Sorted by name, because reflection guarantees no order. */
    private static List<String> fields(Class<?> raw) {
        List<String> fields = new ArrayList<>();
        try {
            for (Class<?> at = raw; at != null && !at.getName().startsWith("java."); at = at.getSuperclass()) {
                Arrays.stream(at.getDeclaredFields())
                        .filter(each -> !Modifier.isStatic(each.getModifiers()) && !each.isSynthetic())
                        .forEach(each -> fields.add(
                                each.getName() + " " + each.getGenericType().getTypeName()));
            }
        } catch (LinkageError e) {
            return List.of(); // an optional dependency is missing, which the serializer does not need
        }
        fields.sort(Comparator.naturalOrder());
        return Collections.unmodifiableList(fields);
    }

    private @Nullable BeanSerializerBase bean(JavaType type) {
        try {
            return mapper.getSerializerProviderInstance().findValueSerializer(type) instanceof BeanSerializerBase found
                    ? found
                    : null;
        } catch (JsonMappingException e) {
            return null; // the group's types are already checked, so this one is never written
        }
    }
}
