package io.murmuration.machine.internal;

import io.murmuration.machine.spi.EntitySchema;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * All kinds of entity of a machine. It serves as the {@link EntitySchema#commandKey}, and returns an empty key for a
 * command that concerns no entity. Immutable.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
public final class Kinds implements Function<Object, String> {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final List<Kind> all;
    private final int version;
    private final Map<String, Relation> tables = new TreeMap<>();
    private final Map<String, Relation> byIndex = new TreeMap<>();
    private final Set<Class<?>> requested = new LinkedHashSet<>();

    /** Checks that the names are unique, and that the machine's version covers every change of an index. */
    public Kinds(List<Kind> all, int version) {
        this.version = version;
        this.all = List.copyOf(all);
        Map<String, Kind> names = new HashMap<>();
        for (Kind kind : all) {
            addOnce(names, "kind", kind.name(), kind);
            kind.tables.forEach(table -> addOnce(tables, "table", table.name(), table));
            kind.indices.forEach(index ->
                    addOnce(byIndex, "index", index.id, index.table.isEmpty() ? kind.entities : table(index.table)));
            requested.addAll(kind.answers.keySet());
        }
        requireVersion();
    }

    private static <T> void addOnce(Map<String, T> known, String what, String name, T value) {
        if (known.put(name, value) != null) {
            throw new IllegalArgumentException(
                    "The " + what + " " + name + " is declared twice; rename or remove one of the two.");
        }
    }

    /** The kinds of a schema. */
    public static Kinds of(EntitySchema<?> schema) {
        return schema.commandKey() instanceof Kinds kinds
                ? kinds
                : new Kinds(
                        List.of(new Kind(
                                "",
                                schema.initial(),
                                schema.commands(),
                                schema.commandKey(),
                                List.of(),
                                List.of(),
                                Map.of())),
                        0);
    }

    /** Checks a name that becomes part of stored keys. */
    public static void requireName(String what, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("The " + what + " name \"" + name
                    + "\" is invalid; use 1 to 64 letters, digits, hyphens and underscores.");
        }
    }

    /**
     * Throws if a state has an index that this release would leave stale. One of a later version is not its to know.
     */
    public void requireDeclared(Cells cells) {
        cells.scanPrefix(CellKeys.Space.CATALOG.key(), cell -> {
            Catalog catalog = Catalog.parse((String) cell.value());
            for (Catalog.Stored index : catalog.indices()) {
                if (catalog.version() <= version && !byIndex.containsKey(index.id())) {
                    throw Relation.undeclared(index.id());
                }
            }
            return true;
        });
    }

    private void requireVersion() {
        for (Kind kind : all) {
            for (IndexSpec<?, ?> index : kind.indices) {
                int needed = index.removed == Integer.MAX_VALUE ? index.added : index.removed;
                if (needed > version) {
                    throw new IllegalArgumentException("The index " + index + " changes in machine version " + needed
                            + "; add .version(" + needed + ").");
                }
            }
        }
    }

    @Override
    public String apply(Object command) {
        if (command instanceof Request<?> request) {
            return apply(request.command());
        }
        if (command instanceof Response<?, ?> response) {
            return response.status() == Response.Status.DISCARDED || response.status() == Response.Status.ABANDONED
                    ? ""
                    : response.sender();
        }
        Kind kind = ofCommand(command);
        return kind == null ? "" : kind.key.apply(command);
    }

    /** The kind that has one of the application's commands, or null. */
    public @Nullable Kind ofCommand(Object command) {
        for (int at = 0; at < all.size(); at++) {
            if (all.get(at).commands().isInstance(command)) {
                return all.get(at);
            }
        }
        return null;
    }

    /** The kind with a name. It throws if there is none. */
    public Kind named(String name) {
        for (Kind kind : all) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        throw Refusals.of("The kind " + name + " is not declared; add .kind(...).");
    }

    /** All kinds, beginning with the first. */
    public List<Kind> all() {
        return all;
    }

    /** The initial entity of each kind. */
    public Object[] initials() {
        return all.stream().map(Kind::initial).toArray();
    }

    /** The commands whose answers have a fold. */
    public Set<Class<?>> requested() {
        return requested;
    }

    /** The type of each table's rows, by the table's name. */
    public Map<String, Class<?>> rowTypes() {
        Map<String, Class<?>> types = new TreeMap<>();
        tables.forEach((name, table) -> types.put(name, table.type()));
        return types;
    }

    /** Whether there are tables or indices, which need {@link Maintenance}. */
    public boolean needMaintenance() {
        return !tables.isEmpty() || !byIndex.isEmpty();
    }

    /** Whether the only cells are entities of the first kind. */
    public boolean arePlain() {
        return all.size() == 1 && !needMaintenance() && requested.isEmpty();
    }

    Relation table(String name) {
        return declared(tables, "table", name);
    }

    Relation relationOfIndex(String id) {
        return declared(byIndex, "index", id);
    }

    private static Relation declared(Map<String, Relation> known, String what, String name) {
        Relation found = known.get(name);
        if (found == null) {
            throw Refusals.of(
                    "The " + what + " " + name + " is not declared; add ." + what + "(...) to its entity's builder.");
        }
        return found;
    }

    /** The relations that have indices, by name. */
    List<Relation> indexed() {
        return byIndex.values().stream()
                .distinct()
                .sorted(Comparator.comparing(Relation::name))
                .toList();
    }

    Batches batches() {
        return all.get(0).initial() instanceof Batches.Small ? Batches.SMALL : Batches.DEFAULT;
    }
}
