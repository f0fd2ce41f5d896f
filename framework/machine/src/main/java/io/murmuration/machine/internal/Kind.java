package io.murmuration.machine.internal;

import io.murmuration.machine.Answer;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a machine has declared for one kind of entity. Immutable. */
public final class Kind {
    final Relation entities;

    /** Sorted by name, so that the order of their declarations cannot affect a replay. */
    final List<Relation> tables;

    /** The stored name of each of its relations, by its current one. */
    final Map<String, String> aliases = new TreeMap<>();

    /** The relations that its builder drops. */
    final Set<String> dropping;

    final List<IndexSpec<?, ?>> indices;
    final Function<Object, String> key;
    final Map<Class<?>, Answer.Fold<?, ?, ?>> answers;
    private final String name;
    private final Object initial;
    private final Class<?> commands;

    /** The first kind of a machine has an empty name. */
    public Kind(
            String name,
            String currentName,
            Object initial,
            Class<?> commands,
            Function<Object, String> key,
            List<TableSpec<?>> tables,
            List<IndexSpec<?, ?>> indices,
            Map<Class<?>, Answer.Fold<?, ?, ?>> answers,
            Set<String> dropping) {
        this.name = name;
        this.initial = initial;
        this.commands = commands;
        this.key = key;
        this.indices = List.copyOf(indices);
        this.answers = new LinkedHashMap<>(answers);
        this.entities = Relation.ofEntities(name, indices);
        this.tables = tables.stream()
                .map(table -> Relation.ofTable(name, table, indices))
                .sorted(Comparator.comparing(Relation::name))
                .toList();
        this.dropping = new TreeSet<>(dropping);
        aliases.put("/" + currentName, "/" + name);
        tables.forEach(table -> Kinds.addOnce(aliases, "table", table.currentName(), table.name()));
        for (IndexSpec<?, ?> index : indices) {
            if (index.table.isEmpty() && !index.type.isInstance(initial)) {
                throw new IllegalArgumentException("The index " + index + " is for entities of the type "
                        + index.type.getSimpleName() + ". Declare it on their builder.");
            }
            if (!index.table.isEmpty()
                    && tables.stream()
                            .noneMatch(table -> table.name().equals(index.table) && table.type() == index.type)) {
                throw new IllegalArgumentException(
                        "The index " + index + " needs its table. Add .table(...) to the same builder.");
            }
        }
    }

    /** A kind in a machine with a partition rule, which its own builder does not know. */
    Kind(Kind declared, Partitions rule) {
        this.name = declared.name;
        this.initial = declared.initial;
        this.commands = declared.commands;
        this.key = declared.key;
        this.answers = declared.answers;
        this.dropping = declared.dropping;
        this.indices = declared.indices.stream()
                .<IndexSpec<?, ?>>map(index -> index.under(rule))
                .toList();
        this.entities = declared.entities.with(indices);
        this.tables = declared.tables.stream().map(table -> table.with(indices)).toList();
        aliases.putAll(declared.aliases);
    }

    /** The stored name. */
    public String name() {
        return name;
    }

    /** What stands for an entity that does not exist. */
    public Object initial() {
        return initial;
    }

    /** The sealed interface of its commands. */
    public Class<?> commands() {
        return commands;
    }

    /** Whether its entities can send requests. */
    public boolean sendsRequests() {
        return !answers.isEmpty();
    }

    /** The fold for the answers to a command. It throws if there is none. */
    public Answer.Fold<?, ?, ?> answerFold(Class<?> command) {
        Answer.Fold<?, ?, ?> fold = answers.get(command);
        if (fold == null) {
            throw Refusals.of("No fold for the answer to " + command.getSimpleName() + "; add .onAnswer("
                    + command.getSimpleName() + ".class, ...) to the builder of "
                    + initial.getClass().getSimpleName() + ".");
        }
        return fold;
    }

    /** Looks up an entity by its valid key. */
    public Cell cell(EntityTable table, String entity) {
        if (!name.isEmpty()) {
            ((Cells) table).requireOnAllMembers(entities.name());
        }
        return ((Cells) table).cell(CellKeys.entity(name, entity));
    }

    /** Likewise, as a slot. */
    public EntityTable.Slot slot(EntityTable table, String entity) {
        return name.isEmpty() ? table.slot(entity) : slot(table, entity, cell(table, entity));
    }

    /** The place of an entity in a table that still has its cell, which is null if it has not been read. */
    public EntityTable.Slot slot(EntityTable table, String entity, @Nullable Cell cell) {
        if (cell == null) {
            return slot(table, entity);
        }
        return name.isEmpty() ? ((Cells) table).slot(entity, cell) : new CellSlot((Cells) table, cell);
    }

    private record CellSlot(Cells cells, Cell cell) implements EntityTable.Slot {
        @Override
        public @Nullable Object entity() {
            return cell.exists() ? cell.value() : null;
        }

        @Override
        public EntityTable with(@Nullable Object entity, long index) {
            return cells.with(cell, entity, index);
        }
    }
}
