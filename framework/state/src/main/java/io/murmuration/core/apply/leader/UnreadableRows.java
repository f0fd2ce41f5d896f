package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.table.Row;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The rows of one kind that this release cannot read. There may be millions, so it remembers only the last few in their
 * order, which are the last to go. While one of those is stored, the others count as stored too. Not thread-safe.
 */
final class UnreadableRows {
    private static final int REMEMBERED_MAX = 256;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Remembered(byte[] key, int valueHash) {}

    private final ArrayDeque<Remembered> last = new ArrayDeque<>(0);
    private int others;

    void add(Row row) {
        last.add(new Remembered(row.key(), Arrays.hashCode(row.value())));
        if (last.size() > REMEMBERED_MAX) {
            last.remove();
            others++;
        }
    }

    /** Counts those that a table still holds. */
    int countIn(RowTable table) {
        last.removeIf(row -> Arrays.hashCode(table.valueOf(row.key())) != row.valueHash());
        return last.isEmpty() ? 0 : others + last.size();
    }
}
