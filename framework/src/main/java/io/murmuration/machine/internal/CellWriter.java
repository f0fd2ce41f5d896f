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

    private final Meta meta;
    private final Map<String, Catalog> catalogs = new HashMap<>();
    private Cells cells;
    private long bytes;

    CellWriter(Cells cells, Meta meta) {
        this.cells = cells;
        this.meta = meta;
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
            cells = cells.with(cell, value, meta.index());
            bytes += OVERHEAD_BYTES + cell.key().length + cells.writtenBytes();
        }
    }

    Catalog catalog(Relation relation) {
        return catalogs.computeIfAbsent(relation.name(), name -> Catalog.read(cells, relation));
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
        if (next != null && !catalog(relation).exists() && !cell.exists() && relation.isEmptyIn(cells)) {
            store(relation, Catalog.NONE.at(meta.version(), relation, true));
        }
        List<Catalog.Stored> indices = catalog(relation).indices();
        Object before = cell.exists() && !indices.isEmpty() ? cell.value() : null;
        for (Catalog.Stored stored : indices) {
            if (stored.phase() != Catalog.Phase.DROPPING) {
                IndexSpec<?, ?> index = relation.index(stored.id());
                byte[] old = before == null ? null : index.storedSortKey(cell.key(), before);
                byte[] now = next == null ? null : index.sortKey(cell.key(), next);
                if (!Arrays.equals(old, now)) {
                    setEntries(index.entries(cell.key(), old), null);
                    addEntries(index, cell, now);
                }
            }
        }
    }

    void addEntries(IndexSpec<?, ?> index, Cell row, byte @Nullable [] sortKey) {
        setEntries(index.entries(row.key(), sortKey), CellKeys.PRESENT);
    }

    /** Until an index is dropped, the entries of a row exist together, so one read serves both. */
    private void setEntries(List<byte[]> keys, @Nullable String value) {
        if (!keys.isEmpty()) {
            Cell first = cells.cell(keys.get(0));
            keys.forEach(key -> set(cells.twinOf(first, key), value));
        }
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
