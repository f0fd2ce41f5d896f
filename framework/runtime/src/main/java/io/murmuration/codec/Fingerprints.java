package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.HashedParts;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.cbor.ValueHasher;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Hashes commands and effects so that equal ones have equal hashes in every JVM, even if a custom serializer writes
 * their sets and maps in hash order. Fingerprints are stored, so they must never change. Thread-safe.
 */
final class Fingerprints {
    private final CborSerializer cbor;
    private final GroupTypes types;
    private final HashedParts parts;

    /** Bounded by the classes of the group. */
    private final Map<Class<?>, Traits> traits = new ConcurrentHashMap<>();

    /** By the class of a carrier and the type of its command, or by the type of a request or answer. */
    private final Map<List<Object>, Traits> carriers = new ConcurrentHashMap<>();

    /**
     * How the values of a class are hashed.
     *
     * @param showsHashOrder whether a custom serializer writes a part that may hold a map or set
     * @param onlyAction whether it is a command or effect, and no reply
     */
    private record Traits(JavaType type, String name, long seed, boolean showsHashOrder, boolean onlyAction) {}

    Fingerprints(CborSerializer cbor, GroupTypes types) {
        this.cbor = cbor;
        this.types = types;
        this.parts = new HashedParts(cbor.mapper(), cbor.aliases());
    }

    /**
     * The fingerprint of a command.
     *
     * @param form its mapping, or null if it is bound to another serializer
     */
    long of(Object command, Encoded encoded, @Nullable CborMapping form) throws IOException {
        Traits known = traitsOf(command);
        byte[] bytes = known.showsHashOrder() ? contents(command, known) : null;
        if (bytes == null) {
            bytes = form == null ? encoded.bytes() : form.canonicalInAnyMode(command, encoded.bytes());
        }
        // A bound class may be renamed without an alias, since its serializer chooses the manifest.
        return mix(form == null ? mix(encoded.serializer(), encoded.manifest()) : known.seed(), bytes);
    }

    /** See {@code Codec#contents}. Throws if a part of the command cannot be read. */
    long ofContents(Object command) {
        Traits known = traitsOf(command);
        return ByteBuffer.wrap(ValueHasher.hashAcrossReleases(known.name(), command, known.type(), parts))
                .getLong();
    }

    private static long mix(long seed, String text) {
        return mix(seed, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Not cryptographic, because a caller who forges a collision only gets the reply to its own key. */
    private static long mix(long seed, byte[] bytes) {
        long hash = seed + bytes.length;
        for (byte each : bytes) {
            hash = (hash ^ (each & 0xFF)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }

    /**
     * What replicas compare in place of the bytes of a scheduled command or an effect; null if the bytes will do.
     * Released builds compare the bytes of replies, so a class that is also a reply is left alone.
     */
    byte @Nullable [] ofAction(Object value) {
        Traits known = traitsOf(value);
        return known.onlyAction() && known.showsHashOrder() ? contents(value, known) : null;
    }

    /** Differs between versions in which {@link #ofAction} reads other fields; 0 if it reads none. */
    long actionShape() {
        Set<String> fields = new TreeSet<>();
        for (JavaType action : types.actions()) {
            Set<Class<?>> classes = ReachableClasses.from(action);
            if (classes.stream().anyMatch(this::showsHashOrder)) {
                classes.forEach(type -> fields.add(cbor.aliases().stored(type) + fieldNames(type)));
            }
        }
        return fields.isEmpty()
                ? 0
                : ByteBuffer.wrap(new Digest().text(fields.toString()).finish()).getLong();
    }

    private List<String> fieldNames(Class<?> type) {
        try {
            return parts.fieldNames(type);
        } catch (LinkageError | TypeNotPresentException | IllegalArgumentException unresolvable) {
            return List.of();
        }
    }

    private byte @Nullable [] contents(Object value, Traits known) {
        try {
            return ValueHasher.hashAsEquals(known.name(), value, known.type(), parts);
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return null;
        }
    }

    private Traits traitsOf(Object value) {
        Class<?> type = SealedTypes.classOf(value);
        Traits known = traits.get(type);
        if (known == null && value instanceof Relayed<?> relayed) {
            Traits command = traitsOf(Objects.requireNonNull(relayed.command()));
            return carriers.computeIfAbsent(List.of(type, command.type()), key -> carrying(type, command));
        }
        if (known == null && value instanceof RequestOrAnswer<?> carrier) {
            JavaType generic = types.carriers.of(carrier);
            return carriers.computeIfAbsent(
                    List.of(generic),
                    key -> new Traits(
                            generic,
                            type.getName(),
                            mix(0, type.getName()),
                            ReachableClasses.from(generic).stream().anyMatch(this::showsHashOrder),
                            true));
        }
        return known != null ? known : traits.computeIfAbsent(type, this::inspect);
    }

    private Traits carrying(Class<?> carrier, Traits command) {
        String name = cbor.aliases().stored(carrier) + "<" + command.name() + ">";
        JavaType type = cbor.mapper().getTypeFactory().constructParametricType(carrier, command.type());
        return new Traits(type, name, mix(0, name), command.showsHashOrder(), true);
    }

    private Traits inspect(Class<?> raw) {
        JavaType type = cbor.mapper().constructType(raw);
        boolean onlyAction = includes(types.actions(), raw) && !includes(types.replies(), raw);
        return new Traits(
                type,
                cbor.aliases().stored(raw),
                mix(0, cbor.aliases().stored(raw)),
                includes(types.actions(), raw)
                        && ReachableClasses.from(type).stream().anyMatch(this::showsHashOrder),
                onlyAction);
    }

    private boolean showsHashOrder(Class<?> type) {
        try {
            return (includes(types.bound().keySet(), type) || parts.hasOwnSerializer(type))
                    && parts.mayHoldHashOrder(type);
        } catch (LinkageError | TypeNotPresentException | IllegalArgumentException unresolvable) {
            return false;
        }
    }

    private static boolean includes(Set<JavaType> declared, Class<?> type) {
        return declared.stream().anyMatch(each -> each.getRawClass().isAssignableFrom(type));
    }
}
