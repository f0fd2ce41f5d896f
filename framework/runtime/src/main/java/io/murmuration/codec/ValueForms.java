package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.HashedParts;
import io.murmuration.codec.cbor.Manifest;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The forms of a group's replies, actions and state. Each has its own shape, so that a release which changes one type
 * still compares the values of all others. Immutable.
 */
final class ValueForms {
    /** Part of every shape. Raise it if the hash of any value changes, or replicas would stop at their next start. */
    private static final int VERSION = 1;

    /**
     * A declared type, with the classes that its shape describes. No others may be hashed, and none of the
     * {@code omitted} fields.
     */
    record Form(
            long shape,
            String label,
            JavaType declared,
            Set<Class<?>> classes,
            List<Long> parts,
            Map<Class<?>, Set<String>> omitted,
            boolean isConclusive,
            boolean isMigrated)
            implements ValueDigests.Form {}

    final Map<Class<?>, Form> replies = new HashMap<>();
    final Map<Class<?>, Form> actions = new HashMap<>();

    /** By the class of the command that is carried. */
    final Map<Class<?>, Form> relayed = new HashMap<>();

    /** By whether a request or answer is relayed, and by its type. */
    private final Map<List<Object>, Form> carriers = new HashMap<>();

    final Map<Long, Form> byShape = new HashMap<>();
    final @Nullable Form state;
    final HashedParts parts;
    private final Map<Long, Form> byPurpose = new HashMap<>();
    private final FormParts formParts;
    private final CborSerializer cbor;
    private final GroupTypes types;

    ValueForms(CborSerializer cbor, GroupTypes types, HashedParts parts) {
        this.cbor = cbor;
        this.types = types;
        this.parts = parts;
        this.formParts = new FormParts(cbor, parts);
        types.replyOf()
                .forEach((command, reply) -> replies.put(
                        command,
                        form(
                                "reply " + cbor.aliases().stored(command),
                                "the replies to " + command.getSimpleName(),
                                reply)));
        types.actions().forEach(this::addAction);
        state = types.states().isEmpty()
                ? null
                : form(
                        "state",
                        types.hasEntities() ? "the entities" : "the state",
                        TypeFactory.unknownType(),
                        types.states());
    }

    @Nullable
    Form of(RequestOrAnswer<?> carrier, boolean isRelayed) {
        return carriers.get(List.of(isRelayed, types.carriers.of(carrier)));
    }

    /** See {@link ValueDigests#asNoted}. A part that this build lacks may explain another hash. */
    @Nullable
    Form asNoted(long shape, List<Long> noted) {
        Form own = byPurpose.get(noted.get(0));
        if (own == null || (own.shape() == shape && own.parts().equals(noted))) {
            return own;
        }
        return new Form(
                shape,
                own.label(),
                own.declared(),
                own.classes(),
                noted,
                formParts.addedSince(Set.copyOf(noted), own.classes()),
                Set.copyOf(own.parts()).containsAll(noted),
                own.isMigrated());
    }

    private void addAction(JavaType type) {
        boolean isRelayed = type.isTypeOrSubTypeOf(Relayed.class);
        JavaType own = isRelayed ? type.containedType(0) : type;
        if (own.isTypeOrSubTypeOf(RequestOrAnswer.class)) {
            String label = "the requests or answers of "
                    + own.containedType(0).getRawClass().getSimpleName();
            carriers.put(List.of(isRelayed, own), form("action", label, type));
            return;
        }
        Class<?> raw = type.getRawClass();
        if (type.containedTypeCount() == 1) {
            Class<?> command = type.containedType(0).getRawClass();
            relayed.put(command, form("action", "the sent " + command.getSimpleName(), type));
            return;
        }
        for (Class<?> member : SealedTypes.isFamily(raw) ? SealedTypes.members(raw) : List.<Class<?>>of(raw)) {
            String label = "the emitted or scheduled " + member.getSimpleName();
            actions.put(member, form("action", label, cbor.mapper().constructType(member)));
        }
    }

    private Form form(String role, String label, JavaType declared) {
        return form(role, label, declared, List.of(declared));
    }

    private Form form(String role, String label, JavaType declared, List<JavaType> roots) {
        Digest shape = new Digest().number(VERSION).text(role);
        Set<Class<?>> classes = new HashSet<>();
        Set<String> lines = new TreeSet<>();
        for (JavaType root : roots) {
            // The manifest includes the versions of all migrations.
            shape.text(cbor.migrations().manifestOf(root));
            for (Class<?> type : ReachableClasses.from(root)) {
                String line = describe(type);
                if (line != null) {
                    classes.add(type);
                    lines.add(line);
                }
            }
        }
        lines.forEach(shape::text);
        String purpose = role + " " + cbor.aliases().storedIn(declared.toCanonical());
        Form form = new Form(
                ByteBuffer.wrap(shape.finish()).getLong(),
                label,
                declared,
                classes,
                formParts.of(VERSION + " " + purpose, roots, classes),
                Map.of(),
                true,
                roots.stream()
                        .anyMatch(root -> !Manifest.parse(cbor.migrations().manifestOf(root))
                                .versions()
                                .isEmpty()));
        byPurpose.put(form.parts().get(0), form);
        byShape.put(form.shape(), form);
        return form;
    }

    /** Null if the class is not hashed. Only its Pekko serializer knows which fields of an ordinary class count. */
    private @Nullable String describe(Class<?> type) {
        boolean transparent = type.isRecord() || type.isEnum();
        if (!transparent && types.bound().keySet().stream().anyMatch(each -> each.isTypeOrSuperTypeOf(type))) {
            return null;
        }
        try {
            return parts.describe(type);
        } catch (LinkageError | RuntimeException unreadable) {
            return null;
        }
    }
}
