package io.murmuration.machine.internal;

import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Changes cells in one fold, and keeps indices and catalogs in step with them. Not thread-safe. */
final class CellWriter {
    /** What a change takes in the heap besides its key and value. */
    private static final int OVERHEAD_BYTES = 80;

    private final long logIndex;
    private final int version;
    private final Map<String, Catalog> catalogs = new HashMap<>();
    private Cells cells;
    private long bytes;
    private @Nullable Boolean described;

    CellWriter(Cells cells, Meta meta) {
        this(cells, meta.index(), meta.version());
    }

    CellWriter(Cells cells, long logIndex, int version) {
        this.cells = cells;
        this.logIndex = logIndex;
        this.version = version;
    }

    /** It may cost a read, so the usual path of a write does not ask. */
    boolean isDescribed() {
        if (described == null) {
            CatalogCache cache = cells.rules().catalogs();
            described = (cache != null && cache.isDescribed()) || StoredSchema.existsIn(cells);
        }
        return described;
    }

    /** The active machine version. */
    int version() {
        return version;
    }

    Cells cells() {
        return cells;
    }

    /** The size of all changes. */
    long bytes() {
        return bytes;
    }

    void set(byte[] key, @Nullable Object value) {
        set(cells.cell(key), value);
    }

    void set(Cell cell, @Nullable Object value) {
        if (value != null || cell.exists()) {
            cells = cells.with(cell, value, logIndex);
            bytes += OVERHEAD_BYTES + cell.key().length + cells.writtenBytes();
        }
    }

    Catalog catalog(Relation relation) {
        return catalogs.computeIfAbsent(relation.name(), name -> Catalog.read(cells, relation));
    }

    private List<Catalog.Stored> indices(Relation relation) {
        CatalogCache cache = cells.rules().catalogs();
        return cache == null ? catalog(relation).indices() : cache.indicesOf(relation, this);
    }

    void store(Relation relation, Catalog catalog) {
        if (!catalog.equals(catalogs.put(relation.name(), catalog))) {
            set(Space.CATALOG.key(relation.name()), catalog.text());
        }
    }

    /** Replaces a row, or deletes it if the value is null. Returns its stored size. */
    int setRow(Relation table, Cell cell, @Nullable Object row) {
        reindex(table, cell, row);
        int added = (row == null ? 0 : 1) - (cell.exists() ? 1 : 0);
        if (added != 0) {
            store(table, catalog(table).plusRows(added));
        }
        set(cell, row);
        return row == null ? 0 : cells.writtenBytes();
    }

    /** Updates the indices for a row or entity that is about to be replaced. */
    void reindex(Relation relation, Cell cell, @Nullable Object next) {
        if (next != null
                && !cell.exists()
                && indices(relation).isEmpty()
                && !catalog(relation).exists()
                && relation.isEmptyIn(cells)) {
            if (!isDescribed()) {
                store(relation, Catalog.NONE.at(version, relation, true));
            } else if (relation.isTable()) {
                store(relation, new Catalog(version, 0, List.of()));
            }
        }
        Object before = null;
        for (Catalog.Stored stored : indices(relation)) {
            if (!relation.indices().containsKey(stored.id()) && isDescribed()) {
                continue; // A leader discards it before its first fold.
            }
            before = before == null && cell.exists() ? cell.value() : before;
            if (stored.phase() != Catalog.Phase.DROPPING) {
                IndexSpec<?, ?> index = relation.index(stored.id());
                if (!stored.awaits(cell.key()) || !isDescribed()) {
                    replaceEntries(index, cell, before, next);
                } else if (next != null && (before == null || index.takes(cell.key(), before))) {
                    // No further row may block the build, but one that does remains writable.
                    var _ = index.sortKey(cell.key(), next);
                }
            }
        }
    }

    private void replaceEntries(IndexSpec<?, ?> index, Cell cell, @Nullable Object before, @Nullable Object next) {
        byte[] old = before == null ? null : index.storedSortKey(cell.key(), before);
        byte[] now = next == null ? null : index.sortKey(cell.key(), next);
        if (!Arrays.equals(old, now)) {
            if (!setEntries(index.entries(cell.key(), old), null) && isDescribed()) {
                mark(index.id, IndexStates.Stale.MISMATCHED);
            }
            addEntries(index, cell, now);
        }
    }

    void mark(String id, IndexStates.Stale why) {
        cells = IndexStates.marked(cells, id, why, logIndex);
    }

    void addEntries(IndexSpec<?, ?> index, Cell row, byte @Nullable [] sortKey) {
        setEntries(index.entries(row.key(), sortKey), CellKeys.PRESENT);
    }

    /** The entries of a row exist together, so one read serves both. Returns whether all existed. */
    private boolean setEntries(List<byte[]> keys, @Nullable String value) {
        if (keys.isEmpty()) {
            return true;
        }
        Cell first = cells.cell(keys.get(0));
        keys.forEach(key -> set(cells.twinOf(first, key), value));
        return first.exists();
    }

    /** Deletes up to {@code limit} rows of one generation. Returns how many, or one more if some remain. */
    int deleteRows(Relation table, String entity, String generation, int limit) {
        int[] count = {0};
        cells.scanPrefix(Space.ROW.key(table.name(), entity, generation), row -> {
            if (++count[0] > limit) {
                return false;
            }
            setRow(table, row, null);
            return true;
        });
        return count[0];
    }

    /** An entity starts again at generation 0 once it has no rows, neither live nor deleted. */
    void forgetGeneration(Relation table, String entity) {
        Cell generation = cells.cell(Space.GENERATION.key(table.name(), entity));
        if (generation.exists() && cells.scanPrefix(Space.ROW.key(table.name(), entity), any -> false) == null) {
            set(generation, null);
        }
    }
}
