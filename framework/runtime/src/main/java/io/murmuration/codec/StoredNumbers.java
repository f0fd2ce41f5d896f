package io.murmuration.codec;

import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.internal.BareNumbers;
import io.murmuration.machine.internal.StoredRelations;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** Reads the bare numbers that a release with other classes of numbers has stored. Thread-safe. */
final class StoredNumbers {
    private final CborSerializer cbor;

    /** The classes of the group's bare numbers, narrowest first. */
    private final List<Class<?>> own;

    /** How the other classes are read, by their serializer's identifier or their manifest. */
    private final Map<Integer, Serializer> serializers = new HashMap<>();

    private final Map<String, Class<?>> manifests = new HashMap<>();

    /** The tables and kinds that hold bare numbers, by their stored names. */
    private final Map<String, Class<?>> relations = new HashMap<>();

    StoredNumbers(CborSerializer cbor, SerializerBindings bindings, GroupTypes types) {
        this.cbor = cbor;
        this.own = BareNumbers.CLASSES.stream()
                .filter(number -> Stream.of(types.exact(), types.bound())
                        .flatMap(each -> each.keySet().stream())
                        .anyMatch(type -> type.hasRawClass(number)))
                .toList();
        for (Class<?> type : BareNumbers.CLASSES) {
            if (own.contains(type)) {
                continue;
            }
            Serializer serializer = type == Integer.class || type == Long.class ? bindings.of(type) : null;
            if (serializer == null) {
                manifests.put(type.getName(), type);
            } else if (serializer.getClass().getName().startsWith("org.apache.pekko.serialization.")
                    && !serializer.includeManifest()) {
                serializers.put(serializer.identifier(), serializer);
            }
        }
        types.relations().forEach((name, type) -> {
            if (BareNumbers.CLASSES.contains(type)) {
                relations.put(name, type);
            }
        });
    }

    /** Decodes a number of a class that the group does not have; null for any other value. */
    @Nullable
    Number foreign(Encoded encoded) {
        try {
            if (encoded.serializer() != CborSerializer.IDENTIFIER) {
                Serializer serializer = serializers.get(encoded.serializer());
                return serializer == null ? null : (Number) serializer.fromBinary(encoded.bytes());
            }
            Class<?> type = manifests.get(GroupCodec.typeOf(encoded.manifest()));
            return type == null ? null : (Number) cbor.mapper().readValue(encoded.bytes(), type);
        } catch (IOException | RuntimeException malformed) {
            throw new CodecException("A stored number cannot be decoded: " + malformed.getMessage(), malformed);
        }
    }

    /** A foreign number as the group's next wider class, or else as its widest. */
    Object asOwn(Number value) {
        if (own.isEmpty()) {
            throw new CodecException(whyNoConversion(value.getClass().getName()), null);
        }
        int rank = BareNumbers.CLASSES.indexOf(value.getClass());
        return as(
                value,
                own.stream()
                        .filter(type -> BareNumbers.CLASSES.indexOf(type) > rank)
                        .findFirst()
                        .orElse(own.get(own.size() - 1)));
    }

    static String whyNoConversion(String type) {
        return "A " + type + " is stored on its own, but this release has no such reply, row, event or state. Aliases"
                + " and migrations do not apply to classes of the JDK. Declare the stored type again, and add a new"
                + " table or command with the new type beside it.";
    }

    static Object as(Object value, Class<?> declared) {
        try {
            return BareNumbers.as(value, declared);
        } catch (IllegalArgumentException inexact) {
            throw new CodecException(String.valueOf(inexact.getMessage()), inexact);
        }
    }

    /** The class of the number in a cell, or null if its table or kind holds other values. */
    @Nullable
    Class<?> classOf(byte[] key) {
        return relations.isEmpty() ? null : relations.get(StoredRelations.nameOf(key));
    }
}
