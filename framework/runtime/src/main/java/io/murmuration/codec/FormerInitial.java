package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.CborTree;
import io.murmuration.codec.cbor.Manifest;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.internal.EntityState;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decodes the state in the head of a snapshot of entities without the initial entity in it. That entity only stands for
 * the table, and each release uses its own, so it need not stay readable.
 *
 * @param own this release's initial entity, in its wrappers
 */
record FormerInitial(Object own, CborSerializer cbor) {

    /** Returns the stored wrappers around this release's initial entity, or throws {@code failure}. */
    Object replacedIn(EncodedState stored, Codec codec, CodecException failure) {
        List<Class<?>> wrappers = new ArrayList<>();
        Object entity = own;
        for (Object content; (content = WrapperForms.contentOf(entity)) != null; entity = content) {
            wrappers.add(entity.getClass());
        }
        if (stored.serializer() != CborSerializer.IDENTIFIER) {
            if (wrappers.isEmpty()) {
                return own;
            }
            throw failure;
        }
        Manifest manifest = Manifest.parse(GroupCodec.typeOf(stored.manifest()));
        List<String> names = List.of(manifest.type().split("<", wrappers.size() + 2));
        if (names.size() <= wrappers.size()
                || (names.size() > wrappers.size() + 1 && !mayBeEntity(names.get(wrappers.size()), entity))) {
            throw failure;
        }
        if (wrappers.isEmpty()) {
            return own;
        }
        try {
            byte[] bytes = CborTree.withEmptyText(stored.bytes().joined(), pathToContent(wrappers), cbor.mapper());
            String type = String.join("<", names.subList(0, wrappers.size())) + "<" + String.class.getName()
                    + ">".repeat(wrappers.size());
            Manifest aroundText = new Manifest(type, versionsOf(wrappers, manifest));
            return EntityState.rewrapped(
                    codec.decodeState(new EncodedState(stored.serializer(), aroundText.toString(), Blocks.of(bytes))),
                    entity);
        } catch (IOException otherWrappers) {
            throw failure;
        }
    }

    /** Any other generic class is a wrapper that this machine lacks, such as that of a shard. */
    private boolean mayBeEntity(String generic, Object entity) {
        return generic.startsWith("java.") || generic.equals(cbor.aliases().stored(entity.getClass()));
    }

    /** For each wrapper, the names that its content may be stored under. */
    private List<List<String>> pathToContent(List<Class<?>> wrappers) {
        return wrappers.stream()
                .map(wrapper -> Stream.ofNullable(wrapper.getRecordComponents())
                        .flatMap(Stream::of)
                        .filter(component -> component.getGenericType() instanceof TypeVariable)
                        .map(RecordComponent::getName)
                        .flatMap(name -> cbor.aliases().names(wrapper, name).stream())
                        .toList())
                .toList();
    }

    /** The stored versions of the wrappers' own classes. */
    private SortedMap<String, Integer> versionsOf(List<Class<?>> wrappers, Manifest stored) {
        Aliases aliases = cbor.aliases();
        Set<String> names = new HashSet<>();
        for (Class<?> wrapper : wrappers) {
            JavaType type = cbor.mapper().constructType(wrapper);
            ReachableClasses.from(type).forEach(each -> names.addAll(aliases.names(each.getName())));
        }
        SortedMap<String, Integer> versions = new TreeMap<>(stored.versions());
        versions.keySet().retainAll(names);
        return versions;
    }
}
