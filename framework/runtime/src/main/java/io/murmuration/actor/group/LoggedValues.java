package io.murmuration.actor.group;

import io.murmuration.codec.GroupDigests;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.core.model.hash.ValueDigests.Form;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.spi.Relayed;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a logged value with one of this build by their contents. Values count as equal if their types differ from
 * the stored schema, because a fold may fill a new field. Not thread-safe.
 */
final class LoggedValues {
    private final AppliedState<?> state;
    private final Codec codec;
    private final ValueDigests digests;

    /** Whether the types of each form differ from the stored schema, by its shape. */
    private final Map<Long, Boolean> changed = new HashMap<>();

    private long schemaChanges;
    private boolean typesChanged;

    LoggedValues(AppliedState<?> state) {
        this.state = state;
        this.codec = state.blueprint().codec();
        this.digests = Objects.requireNonNull(GroupDigests.of(codec));
    }

    /** An empty array stands for a missing entity or row. */
    boolean sameCell(byte[] logged, byte[] folded) {
        return (logged.length == 0 || folded.length == 0)
                ? logged.length == folded.length
                : same(digests.ofState(), codec.decode(Row.entityOf(logged)), codec.decode(Row.entityOf(folded)));
    }

    /** A release may reword a rejection, and may give a command another type of reply. */
    boolean sameReply(Object command, Reply logged, Reply folded) {
        if (!(logged instanceof Reply.Replied expected && folded instanceof Reply.Replied actual)) {
            return (logged instanceof Reply.Declined) == (folded instanceof Reply.Declined);
        }
        Form form = digests.ofReply(command);
        if (expected.isVoid() || actual.isVoid()) {
            typesChanged |= expected.isVoid() != actual.isVoid();
            return true;
        }
        try {
            return same(form, codec.decode(expected.value()), codec.decode(actual.value()));
        } catch (Codec.CodecException otherType) {
            typesChanged = true;
            return true;
        }
    }

    /** Null stands for a cancellation. */
    boolean sameAction(@Nullable Encoded logged, @Nullable Encoded folded) {
        if (logged == null || folded == null) {
            return Objects.equals(logged, folded);
        }
        Object actual = codec.decode(folded);
        Form form = digests.ofAction(actual);
        Object expected = codec.decode(logged);
        return skips(form) || hashOfAction(expected) == hashOfAction(actual);
    }

    /** The id of a request and the number of an envelope depend on their position among unrelated actions. */
    private long hashOfAction(Object value) {
        Object own = unrelayed(value);
        if (own instanceof Request<?> request) {
            own = new Request<>(new UUID(0, 0), request.kind(), request.sender(), request.key(), request.command());
        }
        Form form = digests.ofAction(value);
        return form == null ? 0 : digests.hash(form, own);
    }

    private boolean same(@Nullable Form form, Object logged, Object folded) {
        if (form != null && !GroupDigests.admits(form, logged)) {
            typesChanged = true;
            return true;
        }
        return form == null || skips(form) || digests.hash(form, logged) == digests.hash(form, folded);
    }

    private boolean skips(@Nullable Form form) {
        long now = Objects.requireNonNull(state.schema()).changes();
        if (now != schemaChanges) {
            schemaChanges = now;
            changed.clear();
        }
        boolean skips = form != null && changed.computeIfAbsent(form.shape(), any -> hasChanged(form));
        typesChanged |= skips;
        return skips;
    }

    /** A migration that renames a class has the name of none, so it may concern any form. */
    private boolean hasChanged(Form form) {
        StoredSchema stored = Objects.requireNonNull(StoredSchema.read(Objects.requireNonNull(state.table())));
        Map<String, String> shapes = codec.typeShapes();
        Map<String, Integer> versions = codec.migrationVersions();
        Set<String> types =
                GroupDigests.classesOf(form).stream().map(codec::storedName).collect(Collectors.toSet());
        return types.stream().anyMatch(type -> differ(stored.shapes().get(type), shapes.get(type)))
                || Stream.concat(versions.keySet().stream(), stored.migrations().keySet().stream())
                        .filter(type -> types.contains(type) || !shapes.containsKey(type))
                        .anyMatch(type -> !Objects.equals(
                                versions.get(type), stored.migrations().get(type)));
    }

    private static boolean differ(@Nullable String stored, @Nullable String own) {
        return stored != null && own != null && !stored.equals(own) && !stored.equals(DeclaredSchema.hashOf(own));
    }

    /** Whether any values were skipped. */
    boolean typesChanged() {
        return typesChanged;
    }

    /** The name of the application's command within any of the framework's. */
    static String nameOf(Object command) {
        Object own = unrelayed(command);
        own = own instanceof RequestOrAnswer<?> carrier ? carrier.command() : own;
        return (own instanceof Enum<?> constant ? constant.getDeclaringClass() : own.getClass()).getSimpleName();
    }

    private static Object unrelayed(Object value) {
        return value instanceof Relayed<?> envelope ? Objects.requireNonNull(envelope.command()) : value;
    }
}
