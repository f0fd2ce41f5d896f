package io.murmuration.testkit;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Fold;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.InheritedLimits;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardMachine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What the test kits do differently for a machine of {@link Entities}. */
final class KitEntities {
    private KitEntities() {}

    /** The entities and rows of a state, in the order of their keys; none if it is another kind of state. */
    static Map<String, Object> of(Object state) {
        Map<String, Object> all = new LinkedHashMap<>();
        EntityState<?> entities = EntityState.in(state);
        if (entities != null) {
            valuesOf(entities).forEach(cell -> all.put(CellKeys.describe(cell.key()), cell.value()));
        }
        return all;
    }

    static List<Cells.Cell> valuesOf(EntityState<?> state) {
        List<Cells.Cell> values = new ArrayList<>();
        ((Cells) state.table())
                .scan(new byte[0], CellKeys.end(), false, cell -> CellKeys.holdsValue(cell.key()) && values.add(cell));
        return values;
    }

    /** The keys that the fold at a log index has written, given the state that it has returned. */
    static List<byte[]> writtenKeys(Object state, long index) {
        RowTable table = RowTable.of(state);
        return table == null
                ? List.of()
                : table.editsAt(index).stream().map(RowTable.Edit::key).toList();
    }

    /** The value of a cell in a state of entities, or null if there is none. */
    static @Nullable Object valueAt(Object state, byte[] key) {
        Cells.Cell cell = cellsOf(state).cell(key);
        return cell.exists() ? cell.value() : null;
    }

    private static Cells cellsOf(Object state) {
        return (Cells) Objects.requireNonNull(EntityState.in(state)).table();
    }

    /** Whether two states are equal, given that their tables can differ only at these keys. */
    static boolean areEqualAt(Object one, Object other, List<byte[]> keys) {
        return EntityState.withoutTable(one).equals(EntityState.withoutTable(other))
                && keys.stream()
                        .filter(key -> !CellKeys.isMetadata(key))
                        .allMatch(key -> Objects.equals(valueAt(one, key), valueAt(other, key)));
    }

    /** Like {@link EntityState#detached} for the result of the fold at a log index, but copies only its writes. */
    static Object detached(Object state, long index, Object detachedBefore) {
        EntityState<?> entities = EntityState.in(state);
        if (entities == null || RowTable.of(state) == null) {
            return state;
        }
        Cells table = cellsOf(detachedBefore);
        for (byte[] key : writtenKeys(state, index)) {
            table = table.with(table.cell(key), valueAt(state, key), index);
        }
        return EntityState.rewrapped(state, entities.with(table));
    }

    /** Replaces all of a state but its table of entities, which it does not read. */
    static Object mapOutsideTable(Object state, UnaryOperator<Object> change) {
        EntityState<?> entities = EntityState.in(state);
        Object changed = change.apply(EntityState.withoutTable(state));
        return entities == null ? changed : EntityState.rewrapped(changed, entities);
    }

    /** One state with the entities of all shards, whose pages are those that the service returns. */
    @SuppressWarnings("unchecked") // only the table changes
    static <S> S union(List<S> shards) {
        EntityState<?> all = (EntityState<?>) shards.get(0);
        for (S state : shards.subList(1, shards.size())) {
            EntityState<?> shard = (EntityState<?>) state;
            long expected = all.size() + shard.size();
            all = all.with(shard.copiedInto(all.table()));
            if (all.size() != expected) {
                throw new AssertionError("An entity exists in two shards, so their pages cannot be merged."
                        + " Route all commands of an entity by one key.");
            }
        }
        return (S) all;
    }

    /** The group id of a shard's kit. */
    static UUID groupOf(int shard) {
        return new UUID(1, shard);
    }

    /** The commands that a service's folds send, with the size that they have between real shards. */
    static SentCommands sentBy(ShardedGroup<?> service) {
        List<Class<?>> types = service.sentCommands();
        return new SentCommands(
                effect -> types.stream().anyMatch(type -> type.isInstance(effect))
                        ? SentCommands.largestAttempt(ShardMachine.enveloped(service, effect))
                        : null,
                SentCommands.BYTES_MAX);
    }

    /** The machine of a service's shards, which refuses another shard's entities as a real shard does. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // the application's builder has checked the types of the replies
    static <S> StateMachine<S> shardOf(ShardedGroup<S> service) {
        StateMachine<S> machine = service.machine();
        if (!(machine.initial() instanceof EntityState<?>)) {
            return machine;
        }
        Fold<S, Command<?>, ?> fold = (state, command, meta) -> {
            ShardMachine.requireOwnEntity(service, command, (int) meta.group().getLeastSignificantBits());
            return (Applied) machine.apply(state, command, meta);
        };
        BiFunction<S, Query<?>, Object> answer = machine::answer;
        StateMachine.Builder<S> builder = StateMachine.startingFrom(machine.initial());
        machine.commands().forEach(type -> builder.on((Class) type, (Fold) fold));
        machine.queries().forEach(type -> builder.answering((Class) type, (BiFunction) answer));
        MachineOptions options = machine.options();
        options.effects().forEach(builder::emitting);
        InheritedLimits.copy(options, builder);
        builder.version(options.version());
        if (options.upgrade() != null) {
            builder.version(options.version(), options.upgrade());
        }
        return (options.rejectsOnException() ? builder.rejectingOnException() : builder)
                .coveringAll(machine.commands());
    }
}
