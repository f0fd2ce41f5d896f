package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cells that a set of indices covers: the rows of a table, or the entities of a kind.
 *
 * @param name the table's name, or a slash and the kind's
 * @param from the lowest key
 * @param until the first key after them
 * @param indices by their ids, in a fixed order
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Relation(
        String name,
        String kind,
        Class<?> type,
        byte[] from,
        byte[] until,
        SortedMap<String, IndexSpec<?, ?>> indices) {
    static Relation ofEntities(String kind, List<IndexSpec<?, ?>> declared) {
        return new Relation(
                "/" + kind, kind, Object.class, CellKeys.entity(kind, ""), CellKeys.endOfKind(kind), of("", declared));
    }

    static Relation ofTable(String kind, TableSpec<?> table, List<IndexSpec<?, ?>> declared) {
        byte[] prefix = Space.ROW.key(table.name());
        return new Relation(
                table.name(), kind, table.type(), prefix, CellKeys.endOf(prefix), of(table.name(), declared));
    }

    /** A relation by its stored name alone, without its type and indices. */
    static Relation named(String name) {
        if (StoredRelations.isKind(name)) {
            return ofEntities(name.substring(1), List.of());
        }
        byte[] prefix = Space.ROW.key(name);
        return new Relation(name, "", Object.class, prefix, CellKeys.endOf(prefix), new TreeMap<>());
    }

    private static SortedMap<String, IndexSpec<?, ?>> of(String table, List<IndexSpec<?, ?>> declared) {
        SortedMap<String, IndexSpec<?, ?>> indices = new TreeMap<>();
        declared.stream().filter(index -> index.table.equals(table)).forEach(index -> indices.put(index.id, index));
        return indices;
    }

    /** The same cells with those of other indices that cover them. */
    Relation with(List<IndexSpec<?, ?>> declared) {
        return new Relation(name, kind, type, from, until, of(isTable() ? name : "", declared));
    }

    boolean isTable() {
        return !name.startsWith("/");
    }

    boolean includes(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, until) < 0;
    }

    /** The key of the row or entity that an entry of an index across entities refers to. */
    byte[] keyOf(byte[] entry) {
        List<String> parts = CellKeys.parts(entry);
        return isTable()
                ? Space.ROW.key(name, parts.get(2), parts.get(3), parts.get(4))
                : CellKeys.entity(kind, parts.get(2));
    }

    boolean isEmptyIn(Cells cells) {
        return cells.scan(from, until, false, any -> false) == null;
    }

    List<String> indicesIn(int version) {
        return indices.values().stream()
                .filter(index -> index.existsIn(version))
                .map(index -> index.id)
                .toList();
    }

    /** Entities have no catalog before their first index, so that declaring one does not change a replay. */
    boolean hasCatalogIn(int version) {
        for (IndexSpec<?, ?> index : indices.values()) {
            if (index.added <= version) {
                return true;
            }
        }
        return isTable();
    }

    /** The declaration of an index that is stored. */
    IndexSpec<?, ?> index(String id) {
        IndexSpec<?, ?> index = indices.get(id);
        if (index == null) {
            throw undeclared(id);
        }
        return index;
    }

    static RuntimeException undeclared(String id) {
        return Refusals.of(
                "The index " + id + " is stored, but this release does not declare it. Declare it again, with"
                        + " removedIn and a new machine version if you want to delete it.");
    }
}
