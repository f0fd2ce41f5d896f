package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import io.murmuration.machine.internal.IndexCheck.Subject;
import io.murmuration.machine.spi.EntityRefused;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the indices that a logged result has spoiled on this replica. The result has the entries of the leader's
 * functions, whereas the replica builds and reads an index with its own. So a row may lack its entry, keep its former
 * one, or gain another. It lasts until the state of an index changes.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
public final class IndexEditCheck {
    private final List<Subject> subjects;

    /** A check of the indices that these cells maintain. */
    public IndexEditCheck(Kinds kinds, Cells cells) {
        this.subjects = IndexCheck.subjects(kinds, cells);
    }

    /** Takes the keys that one result has written or deleted, and passes on the ids of the spoiled indices. */
    public void check(Cells before, Cells after, List<byte[]> keys, Consumer<String> mismatched) {
        Set<ByteBuffer> expected = new HashSet<>();
        for (byte[] key : keys) {
            if (isIndexed(key)) {
                checkRow(before.cell(key), after, expected, mismatched);
            }
        }
        for (byte[] key : keys) {
            if (Space.SHARED_INDEX.includes(key) && !expected.contains(ByteBuffer.wrap(key))) {
                checkEntry(after, key, mismatched);
            }
        }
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
    private void checkRow(Cell row, Cells after, Set<ByteBuffer> expected, Consumer<String> mismatched) {
        byte[] key = row.key();
        Object old = readable(row);
        Object next = readable(after.cell(key));
        for (Subject subject : subjects) {
            if (!subject.covers(key)) {
                continue;
            }
            List<byte[]> wanted = next == null ? List.of() : subject.entries(key, next);
            byte[] entry = firstOf(wanted);
            if (wanted == null || (entry != null && !after.cell(entry).exists())) {
                mismatched.accept(subject.index().id);
            } else if (entry != null) {
                expected.add(ByteBuffer.wrap(entry));
            }
            byte[] former = old == null ? null : firstOf(subject.entries(key, old));
            if (former != null && !Arrays.equals(former, entry)) {
                checkEntry(after, former, mismatched);
            }
        }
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
