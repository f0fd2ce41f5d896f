package io.murmuration.machine.internal;

import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.Catalog.Phase;
import io.murmuration.machine.internal.Catalog.Stored;
import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The commands with which a group does long work in short steps. Each is a timer that schedules itself again, so it is
 * logged, takes turns with other commands, and continues under any leader. The names are stored.
 */
public enum Maintenance implements Command<Void> {
    /** Deletes rows of deleted entities. */
    SWEEP("//sweep"),
    /** Builds and drops indices in a state without a {@link StoredSchema}. */
    INDEX("//index");

    private final String key;

    Maintenance(String key) {
        this.key = key;
    }

    /** The timer of the next step. No entity's timer has such a key. */
    public Action.Schedule timer() {
        return new Action.Schedule(key, Duration.ZERO, this);
    }

    /** Whether a machine version has other indices than a state. */
    public static boolean changesIndices(Object state, int version) {
        EntityState<?> entities = EntityState.in(state);
        return entities != null
                && !StoredSchema.existsIn((Cells) entities.table())
                && Kinds.of(entities.schema()).indexed().stream().anyMatch(relation -> {
                    Cells cells = (Cells) entities.table();
                    return !upgraded(cells, relation, version)
                            .indices()
                            .equals(Catalog.read(cells, relation).indices());
                });
    }

    private static Catalog upgraded(Cells cells, Relation relation, int version) {
        Catalog stored = Catalog.read(cells, relation);
        // An index of a later version must not change how this one replays.
        if (stored.version() >= version
                || relation.indices().values().stream().allMatch(index -> index.added > version)) {
            return stored;
        }
        boolean empty = relation.isEmptyIn(cells);
        Catalog next = stored.at(version, relation, empty);
        return (empty && !stored.exists()) || next.indices().equals(stored.indices()) ? stored : next;
    }

    /** Takes one step. */
    public static <E> Applied<Entities<E>, Void> fold(Entities<E> entities, Maintenance task, Meta meta) {
        EntityState<E> state = (EntityState<E>) entities;
        Kinds kinds = Kinds.of(state.schema());
        CellWriter writer = new CellWriter((Cells) state.table(), meta);
        boolean continues = task == SWEEP ? sweep(kinds, writer) : index(kinds, writer, meta.version());
        return new Applied<>(
                state.with(writer.cells()), null, null, null, continues ? List.of(task.timer()) : List.of());
    }

    private static boolean sweep(Kinds kinds, CellWriter writer) {
        boolean described = writer.isDescribed();
        int[] left = {kinds.batches().rows()};
        return null
                != writer.cells().scanPrefix(Space.GARBAGE.key(), garbage -> {
                    List<String> parts = CellKeys.parts(garbage.key());
                    Relation table = described ? kinds.relation(parts.get(0)) : kinds.table(parts.get(0));
                    left[0] -= writer.deleteRows(table, parts.get(1), parts.get(2), left[0]);
                    if (left[0] >= 0) {
                        writer.set(garbage, null);
                        writer.forgetGeneration(table, parts.get(1));
                    }
                    return left[0] >= 0;
                });
    }

    private static boolean index(Kinds kinds, CellWriter writer, int version) {
        List<Relation> relations = writer.isDescribed() ? List.of() : kinds.indexed();
        boolean begun = false;
        for (Relation relation : relations) {
            Catalog next = upgraded(writer.cells(), relation, version);
            if (!next.equals(writer.catalog(relation))) {
                writer.store(relation, next);
                begun = true;
            }
        }
        // A step of its own, so that the index shows as being built even if its first rows are refused.
        if (begun) {
            return true;
        }
        for (Relation relation : relations) {
            Catalog catalog = writer.catalog(relation);
            for (Stored index : catalog.indices()) {
                if (index.phase() != Phase.COMPLETE) {
                    Batches batches = kinds.batches();
                    writer.store(
                            relation,
                            catalog.with(
                                    index,
                                    index.phase() == Phase.BUILDING
                                            ? build(writer, relation, index, batches.of(relation))
                                            : drop(writer, index, batches.rows())));
                    return true;
                }
            }
        }
        return false;
    }

    /** Folds index the rows that they change. */
    private static Stored build(CellWriter writer, Relation relation, Stored stored, int limit) {
        IndexSpec<?, ?> index = relation.index(stored.id());
        return stored.advanced(
                writer.cells(),
                relation,
                limit,
                row -> writer.addEntries(index, row, index.sortKey(row.key(), row.value())));
    }

    private static @Nullable Stored drop(CellWriter writer, Stored index, int limit) {
        int[] left = {limit};
        Predicate<Cell> deleting = entry -> {
            writer.set(entry, null);
            return --left[0] > 0;
        };
        return writer.cells().scanPrefix(Space.SHARED_INDEX.key(index.id()), deleting) == null
                        && writer.cells().scanPrefix(Space.OWN_INDEX.key(index.id()), deleting) == null
                ? null
                : index;
    }
}
