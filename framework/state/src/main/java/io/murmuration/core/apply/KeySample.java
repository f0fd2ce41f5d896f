package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Keys;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the commands of each entity and partition that one replica applies while an operator watches. Every replica
 * has the commands, also those that were rejected, so a change of the leader does not matter. A command also counts for
 * each entity that its calls change. Not replicated, and not thread-safe.
 */
public final class KeySample {
    /** The first kind has an empty name. */
    public record Entity(String kind, String key) {}

    public final FrequentItems<Entity> entities = new FrequentItems<>();
    public final FrequentItems<String> partitions = new FrequentItems<>();
    public final String id;

    private final Kinds kinds;
    private final Codec codec;
    private final long durationMillis;
    private long untilMillis = -1;
    private long commands;

    /** That of the latest entry's command. */
    private @Nullable Entity addressed;

    /** It gives up after a time, in case its operator has. */
    public KeySample(String id, AppliedState<?> state, long durationMillis) {
        this.id = id;
        this.kinds =
                Kinds.of(Objects.requireNonNull(EntityState.in(state.state())).schema());
        this.codec = state.blueprint().codec();
        this.durationMillis = durationMillis;
    }

    /** Returns false once its time is over. */
    boolean add(PreparedEntry next) {
        long now = next.time().elapsedMillis();
        untilMillis = untilMillis < 0 ? now + durationMillis : untilMillis;
        Encoded command = commandOf(next);
        Entity entity = command == null ? null : entityOf(command);
        addressed = entity;
        if (entity != null) {
            commands++;
            entities.add(entity);
            if (kinds.partitions().isDeclared()) {
                partitions.add(kinds.partitions().ofKey(entity.key()));
            }
        }
        return now <= untilMillis;
    }

    /** Counts the other entities that the latest entry has changed, or whose rows it has. */
    void addCalled(Change change) {
        if (addressed != null && kinds.hasCalls()) {
            change.valueEdits()
                    .map(edit -> ownerOf(CellKeys.namesOf(edit.key())))
                    .filter(entity -> entity != null && !entity.equals(addressed))
                    .distinct()
                    .forEach(entities::add);
        }
    }

    /** Null for a table that this release lacks. */
    private @Nullable Entity ownerOf(List<String> names) {
        String kind = names.get(2).isEmpty() ? names.get(0) : kinds.kindOfTable(names.get(2));
        return kind == null ? null : new Entity(kind, names.get(1));
    }

    private static @Nullable Encoded commandOf(PreparedEntry next) {
        if (next.payload() instanceof Payload.Proposed proposed) {
            Encoded asked = SourcedCommand.unwrap(proposed.command());
            return SystemCommand.of(asked) == null ? KeyedCommand.commandOf(asked) : null;
        }
        return next.command();
    }

    private @Nullable Entity entityOf(Encoded encoded) {
        try {
            Object decoded = codec.decode(encoded);
            Object command =
                    Objects.requireNonNull(decoded instanceof Relayed<?> relayed ? relayed.command() : decoded);
            Kind kind = kinds.ofCommand(Request.unwrap(command));
            String name = command instanceof Response<?, ?> answer ? answer.kind() : kind == null ? "" : kind.name();
            String key = kinds.apply(command);
            return Keys.isValid(key) ? new Entity(name, key) : null;
        } catch (Throwable ofTheApplication) {
            // A follower need not be able to read a command whose result is logged.
            ApplicationErrors.rethrowIfFatal(ofTheApplication);
            return null;
        }
    }

    public long commands() {
        return commands;
    }
}
