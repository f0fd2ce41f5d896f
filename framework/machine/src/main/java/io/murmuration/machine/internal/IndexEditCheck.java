package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import io.murmuration.machine.internal.Cells.Replacement;
import io.murmuration.machine.internal.IndexCheck.Subject;
import io.murmuration.machine.spi.EntityRefused;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the indices that a logged result has spoiled on this replica. The result has the entries of the leader's
 * functions, whereas the replica builds and reads an index with its own. So a row may lack its entry, keep its former
 * one, or gain another. It lasts until the state of an index changes.
 *
 * <p>It assumes that the index was right before the result, which {@link IndexCheck} verifies. A correct result then
 * costs no lookup of an entry.
 */
public final class IndexEditCheck {
    private final List<Subject> subjects;

    /** A check of the indices that these cells maintain. */
    public IndexEditCheck(Kinds kinds, Cells cells) {
        this.subjects = IndexCheck.subjects(kinds, cells);
    }

    /**
     * Takes the edits of one result, and passes on the ids of the spoiled indices.
     *
     * @param replaced returns the cell before the edit at a position, if it {@link #needsReplaced}
     */
    public void check(
            List<? extends Replacement> edits, IntFunction<Cell> replaced, Cells after, Consumer<String> mismatched) {
        // The written entries that no row has called for yet, and whether they exist.
        Map<byte[], Boolean> written = new TreeMap<>(Arrays::compareUnsigned);
        for (Replacement edit : edits) {
            if (edit.value() != null && Space.SHARED_INDEX.includes(edit.key())) {
                written.put(edit.key(), edit.value().length > 0);
            }
        }
        for (int at = 0; at < edits.size(); at++) {
            byte[] key = edits.get(at).key();
            if (edits.get(at).value() != null && isIndexed(key)) {
                Object old = needsReplaced(edits, at) ? readable(replaced.apply(at)) : null;
                checkRow(key, old, after, written, mismatched);
            }
        }
        written.forEach((key, exists) -> {
            if (exists) {
                checkEntry(after, key, mismatched);
            }
        });
    }

    /** Whether the edit at a position replaces a row that may still have its former entry in some index. */
    public boolean needsReplaced(List<? extends Replacement> edits, int position) {
        Replacement row = edits.get(position);
        for (Subject subject : subjects) {
            if (row.lengthBefore() > 0 && subject.covers(row.key()) && !deletesEntry(edits, position, subject)) {
                return true;
            }
        }
        return false;
    }

    /** A fold writes a row's entries just before the row. */
    private static boolean deletesEntry(List<? extends Replacement> edits, int position, Subject subject) {
        byte[] row = edits.get(position).key();
        for (int at = position - 1;
                at >= 0 && !CellKeys.holdsValue(edits.get(at).key());
                at--) {
            Replacement entry = edits.get(at);
            boolean deleted = entry.value() != null && entry.value().length == 0;
            if (deleted && entry.lengthBefore() > 0 && subject.index().isEntryOf(entry.key(), row)) {
                return true;
            }
        }
        return false;
    }

    private boolean isIndexed(byte[] key) {
        for (Subject subject : subjects) {
            if (subject.covers(key)) {
                return true;
            }
        }
        return false;
    }

    /** The entries of a row exist together, so the first stands for both. */
    private void checkRow(
            byte[] key, @Nullable Object old, Cells after, Map<byte[], Boolean> written, Consumer<String> mismatched) {
        Object next = readable(after.cell(key));
        for (Subject subject : subjects) {
            if (!subject.covers(key)) {
                continue;
            }
            List<byte[]> wanted = next == null ? List.of() : subject.entries(key, next);
            byte[] entry = firstOf(wanted);
            byte[] former = old == null ? null : firstOf(subject.entries(key, old));
            if (wanted == null || (entry != null && !exists(entry, written.remove(entry), former, after))) {
                mismatched.accept(subject.index().id);
            }
            if (former != null && !Arrays.equals(former, entry)) {
                checkEntry(after, former, mismatched);
            }
        }
    }

    private static boolean exists(byte[] entry, @Nullable Boolean written, byte @Nullable [] former, Cells after) {
        return written != null
                ? written
                : Arrays.equals(former, entry) || after.cell(entry).exists();
    }

    private void checkEntry(Cells after, byte[] key, Consumer<String> mismatched) {
        Cell entry = after.cell(key);
        if (entry.exists()) {
            String id = CellKeys.parts(key).get(0);
            if (subjects.stream()
                    .anyMatch(each -> each.index().id.equals(id) && !IndexSample.hasRow(after, each, entry))) {
                mismatched.accept(id);
            }
        }
    }

    private static byte @Nullable [] firstOf(@Nullable List<byte[]> entries) {
        return entries == null || entries.isEmpty() ? null : entries.get(0);
    }

    private static @Nullable Object readable(Cell row) {
        try {
            return row.exists() ? row.value() : null;
        } catch (EntityRefused reportedByTheScan) {
            return null;
        }
    }
}
