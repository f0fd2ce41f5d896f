package io.murmuration.machine.internal;

import io.murmuration.machine.Action;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All kinds of entity of a machine. It serves as the {@link EntitySchema#commandKey}, and returns an empty key for a
 * command that concerns no entity. Immutable.
 */
public final class Kinds implements Function<Object, String> {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final List<Kind> all;
    private final int version;
    private final Partitions partitions;
    private final boolean scopesEffectKeys;
    private final CallTargets targets;
    private final Map<String, Relation> tables = new TreeMap<>();
    private final Map<String, Relation> byIndex = new TreeMap<>();
    private final Set<Class<?>> requested = new LinkedHashSet<>();
    private final Set<String> dropping = new TreeSet<>();

    /** The stored name of each relation, by that name and by its current one. */
    private final Map<String, String> storedNames = new HashMap<>();

    /** Checks that the names are unique, and that the machine's version covers every change of an index. */
    public Kinds(List<Kind> all, int version) {
        this(all, version, Partitions.NONE, false, CallTargets.NONE);
    }

    /** Likewise, for a machine that may have partitions and calls. */
    public Kinds(List<Kind> all, int version, Partitions partitions, boolean scopesEffectKeys, CallTargets targets) {
        this.scopesEffectKeys = scopesEffectKeys;
        this.targets = targets;
        this.partitions = partitions;
        this.version = version;
        this.all = all.stream().map(kind -> new Kind(kind, partitions)).toList();
        Map<String, Kind> names = new HashMap<>();
        for (Kind kind : this.all) {
            addOnce(names, "kind", kind.name(), kind);
            kind.tables.forEach(table -> addOnce(tables, "table", table.name(), table));
            kind.indices.forEach(index ->
                    addOnce(byIndex, "index", index.id, index.table.isEmpty() ? kind.entities : table(index.table)));
            requested.addAll(kind.answers.keySet());
            dropping.addAll(kind.dropping);
            kind.aliases.forEach((current, stored) ->
                    Stream.of(current, stored).distinct().forEach(name -> addOnce(storedNames, "name", name, stored)));
        }
        for (String name : dropping) {
            if (name.equals(storedNames.get(name))) {
                throw new IllegalArgumentException(
                        "The " + StoredRelations.label(name) + " is both declared and dropped; remove one of the two.");
            }
        }
        requireVersion();
    }

    static <T> void addOnce(Map<String, T> known, String what, String name, T value) {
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
                                "",
                                schema.initial(),
                                schema.commands(),
                                schema.commandKey(),
                                List.of(),
                                List.of(),
                                Map.of(),
                                Set.of())),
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
     * Throws if a state without a description has an index that this release would leave stale. One of a later version
     * is not its to know.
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
            boolean local = response.status() == Response.Status.DISCARDED
                    || (response.status() == Response.Status.ABANDONED && !response.endsWait());
            return local ? "" : response.sender();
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

    /** The kind with a stored or current name. It throws if there is none. */
    public Kind named(String name) {
        for (Kind kind : all) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        String stored = storedNames.get("/" + name);
        if (stored != null) {
            return named(stored.substring(1));
        }
        throw Refusals.of("The kind " + name + " is not declared; add .kind(...).");
    }

    /** The partition rule, which all kinds share. */
    public Partitions partitions() {
        return partitions;
    }

    /** Whether each partition has its own effect keys. */
    public boolean scopesEffectKeys() {
        return scopesEffectKeys;
    }

    /**
     * An entity's effect under the key that is stored. Without logged results, a replay folds entries from before the
     * machine scoped its keys, so they stay as they are.
     */
    public Action.Emit scoped(@Nullable String entity, Action.Emit emit, EntityTable table) {
        return scopesEffectKeys && entity != null && FoldRules.of(table).keepsWork()
                ? new Action.Emit(partitions.effectPrefix(entity) + emit.key(), emit.effect())
                : emit;
    }

    CallTargets targets() {
        return targets;
    }

    /** Whether its entities call each other, so that only partitions can divide them among shards. */
    public boolean hasCalls() {
        return !targets.equals(CallTargets.NONE);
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
        return !tables.isEmpty() || !byIndex.isEmpty() || !dropping.isEmpty();
    }

    /** Whether the only cells are entities of the first kind. */
    public boolean arePlain() {
        return all.size() == 1 && !needMaintenance() && requested.isEmpty();
    }

    /** The stored name of a table, given that or its current one. It throws if there is none. */
    public String storedTable(String name) {
        return table(storedNames.getOrDefault(name, name)).name();
    }

    /** The stored name of a relation, given its current one. Any other name stays as it is. */
    public String storedName(String relation) {
        return storedNames.getOrDefault(relation, relation);
    }

    /** The id of an index, given one that may begin with the current name of its table, or lack the partition rule. */
    public String storedIndex(String id) {
        int dot = id.indexOf('.');
        String stored = dot < 0 ? id : storedName(id.substring(0, dot)) + id.substring(dot);
        String partitioned = indexId(stored + IndexSpec.PER_PARTITION);
        return !byIndex.containsKey(stored) && byIndex.containsKey(partitioned) ? partitioned : stored;
    }

    /** The stored id of an index, given the id in the application's constant or in a range of that. */
    String indexId(String declared) {
        return partitions.isDeclared() && declared.endsWith(IndexSpec.PER_PARTITION)
                ? declared + partitions.code()
                : declared;
    }

    /** The stored names of the relations that this release asks to delete. */
    public Set<String> dropping() {
        return dropping;
    }

    /** The ids of the indices of all machine versions. */
    public Set<String> indexIds() {
        return byIndex.keySet();
    }

    /** The stored names of all tables and kinds. */
    public Set<String> relations() {
        return new TreeSet<>(storedNames.values());
    }

    /** Whether a relation with this stored name is declared. */
    public boolean declares(String relation) {
        return relation.equals(storedNames.get(relation));
    }

    /** Whether this is the current name of a relation that is stored under another. */
    boolean hasAlias(String relation) {
        return storedNames.containsKey(relation) && !declares(relation);
    }

    /** Whether a relation declares an index. */
    public boolean declares(String relation, String index) {
        return relation(relation).indices().containsKey(index);
    }

    /** Describes the relations at a machine version, given the stored name of each class. */
    public Map<String, StoredSchema.Part> describe(int active, Function<Class<?>, String> names) {
        Map<String, StoredSchema.Part> parts = new TreeMap<>();
        for (Kind kind : all) {
            Class<?> type = kind.initial() instanceof Enum<?> constant
                    ? constant.getDeclaringClass()
                    : kind.initial().getClass();
            parts.put(
                    kind.entities.name(),
                    new StoredSchema.Part(
                            names.apply(kind.commands()), names.apply(type), kind.entities.indicesIn(active)));
            kind.tables.forEach(table -> parts.put(
                    table.name(),
                    new StoredSchema.Part(kind.entities.name(), names.apply(table.type()), table.indicesIn(active))));
        }
        return parts;
    }

    /** Converts a bare number to the class of a table or kind, as {@link BareNumbers#as} does. */
    public Object asDeclared(String relation, Object value) {
        return BareNumbers.as(
                value,
                StoredRelations.isKind(relation)
                        ? named(relation.substring(1)).initial().getClass()
                        : table(relation).type());
    }

    /** Likewise for an item of a page. */
    public Object asDeclared(PageSource source, Object value) {
        if (source.listsKind()) {
            return asDeclared("/" + source.kind(), value);
        }
        return asDeclared(
                source.index().isEmpty()
                        ? source.table()
                        : relationOfIndex(indexId(source.index())).name(),
                value);
    }

    /** A relation by its stored name. It has no indices unless it is declared. */
    Relation relation(String name) {
        if (!declares(name)) {
            return Relation.named(name);
        }
        return StoredRelations.isKind(name) ? named(name.substring(1)).entities : table(name);
    }

    /** The stored name of the kind that owns a table, or null if that table is not declared. */
    public @Nullable String kindOfTable(String name) {
        Relation table = tables.get(name);
        return table == null ? null : table.kind();
    }

    Relation table(String name) {
        return declared(tables, "table", name);
    }

    Relation relationOfIndex(String id) {
        if (!byIndex.containsKey(id)) {
            String name = IndexSpec.withoutRule(id);
            if (byIndex.containsKey(storedIndex(name))) {
                throw Refusals.of(
                        "The index " + name + " has .perPartition() either where it is declared or where it is read."
                                + " Put that on one constant, and use it in both places.");
            }
        }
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
