package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import io.murmuration.machine.spi.EntityRefused;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Compares the rows and the entries at both ends of each index with each other. Its cost does not depend on the size of
 * a table, so it runs before a replica serves. {@link IndexCheck} finds what it misses. Not thread-safe.
 */
public final class IndexSample {
    private static final int ROWS_MAX = 64;
    private static final int BYTES_MAX = 256 << 10;

    private final Cells cells;
    private final IndexCheck.Subject subject;
    private int rows;
    private long bytes;
    private boolean differs;

    private IndexSample(Cells cells, IndexCheck.Subject subject) {
        this.cells = cells;
        this.subject = subject;
    }

    /** The ids of the indices in which it finds a difference. */
    public static List<String> mismatched(Kinds kinds, Cells cells) {
        return IndexCheck.subjects(kinds, cells).stream()
                .filter(subject -> new IndexSample(cells, subject).differs())
                .map(subject -> subject.index().id)
                .toList();
    }

    /** Whether an entry has a row or entity that calls for it in this release, or that cannot be read. */
    static boolean hasRow(Cells cells, IndexCheck.Subject subject, Cell entry) {
        return new IndexSample(cells, subject).hasRow(entry);
    }

    private boolean differs() {
        byte[] entries = Space.SHARED_INDEX.key(subject.index().id);
        for (boolean descending : new boolean[] {false, true}) {
            check(subject.from(), subject.relation().until(), descending, this::hasEntry);
            check(entries, CellKeys.endOf(entries), descending, this::hasRow);
        }
        return differs;
    }

    private void check(byte[] from, byte[] until, boolean descending, Predicate<Cell> matches) {
        rows = 0;
        bytes = 0;
        cells.scan(from, until, descending, cell -> {
            differs |= !matches.test(cell);
            return !differs && ++rows < ROWS_MAX && bytes < BYTES_MAX;
        });
    }

    private boolean hasEntry(Cell row) {
        return holds(
                row, entries -> entries.isEmpty() || cells.cell(entries.get(0)).exists());
    }

    private boolean hasRow(Cell entry) {
        Cell row = cells.cell(subject.relation().keyOf(entry.key()));
        return row.exists() && holds(row, entries -> !entries.isEmpty() && Arrays.equals(entries.get(0), entry.key()));
    }

    private boolean holds(Cell row, Predicate<List<byte[]>> forEntries) {
        bytes += row.stored().length;
        Object value;
        try {
            value = row.value();
        } catch (EntityRefused reportedByTheScan) {
            return true;
        }
        List<byte[]> entries = subject.entries(row.key(), value);
        return entries != null && forEntries.test(entries);
    }
}
