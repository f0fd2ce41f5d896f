package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.HashedParts;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.core.model.hash.Digest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists what the hash of a value depends on besides the value, so that a later build can tell whether it has only added
 * to that. The parts are stored, so their texts must never change. Thread-safe.
 */
final class FormParts {
    private final CborSerializer cbor;
    private final HashedParts hashed;

    FormParts(CborSerializer cbor, HashedParts hashed) {
        this.cbor = cbor;
        this.hashed = hashed;
    }

    /** The purpose comes first. {@code classes} are those within the roots that are hashed. */
    List<Long> of(String purpose, List<JavaType> roots, Set<Class<?>> classes) {
        Set<String> texts = new TreeSet<>();
        for (JavaType root : roots) {
            // The manifest includes the versions of all migrations.
            texts.add("root " + cbor.migrations().manifestOf(root));
            ReachableClasses.from(root)
                    .forEach(type -> texts.add((classes.contains(type) ? "class " : "opaque ")
                            + cbor.aliases().stored(type)));
        }
        for (Class<?> type : classes) {
            hashed.membersOf(type).keySet().forEach(member -> texts.add(textOf(type, member)));
            if (hashed.isSerialized(type)) {
                // A serializer may print numbers and dates as its JDK does, and no field can be omitted from its
                // output.
                texts.add("JDK " + Runtime.version().feature());
                ReachableClasses.from(cbor.mapper().constructType(type)).stream()
                        .filter(inner -> classes.contains(inner) && !inner.isEnum())
                        .forEach(inner -> texts.add("serialized " + hashed.describe(inner)));
            }
        }
        List<Long> parts = new ArrayList<>(List.of(hash(purpose)));
        texts.forEach(text -> parts.add(hash(text)));
        return List.copyOf(parts);
    }

    /** The stored names of the members that an earlier build lacked. */
    Map<Class<?>, Set<String>> addedSince(Set<Long> earlier, Set<Class<?>> classes) {
        Map<Class<?>, Set<String>> added = new HashMap<>();
        for (Class<?> type : classes) {
            hashed.membersOf(type).forEach((member, name) -> {
                if (!earlier.contains(hash(textOf(type, member)))) {
                    added.computeIfAbsent(type, any -> new HashSet<>()).add(name);
                }
            });
        }
        return added;
    }

    private String textOf(Class<?> type, String member) {
        return cbor.aliases().stored(type) + "#" + member;
    }

    private static long hash(String text) {
        return ByteBuffer.wrap(new Digest().text(text).finish()).getLong();
    }
}
