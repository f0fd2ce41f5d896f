package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reads the rows of one state that hold the application's values, on any thread, while its replica continues. */
public final class ValueRows {
    /** Only the replies of the newest keys are read from the disk, which can hold hundreds of millions. */
    private static final long NEWEST_KEY_BYTES = 4 << 20;

    private static final int SLICE_ROWS_MAX = 1_024;

    private final Map<RowKind, RowCursor> cursors = new EnumMap<>(RowKind.class);

    /** Captures the rows on the Machine's thread, without blocking. */
    public ValueRows(RowTable table, RowCounters counters) {
        long newest = table.backing() == null ? 0 : counters.keys().end() - NEWEST_KEY_BYTES;
        long position = Math.max(newest, counters.keys().retainedFrom());
        cursors.put(RowKind.TIMER, table.unwatchedCursor(RowKind.TIMER.key(0)));
        cursors.put(RowKind.EFFECT, table.unwatchedCursor(RowKind.EFFECT.key(0)));
        cursors.put(RowKind.KEY, table.unwatchedCursor(RowKind.KEY.key(position)));
    }

    /**
     * Reads at least one row, if any is left. The rows end early if the table fails, which the replica notices when it
     * needs such a row.
     */
    public void readSlice(Consumer<Row> each, BooleanSupplier timeIsUp) {
        try {
            for (int left = SLICE_ROWS_MAX; left > 0 && !hasEnded(); left--) {
                RowKind kind = cursors.keySet().iterator().next();
                RowCursor cursor = Objects.requireNonNull(cursors.get(kind));
                Row row = cursor.next();
                if (row == null || !kind.includes(row)) {
                    cursors.remove(kind);
                    cursor.close();
                    continue;
                }
                each.accept(row);
                if (timeIsUp.getAsBoolean()) {
                    return;
                }
            }
        } catch (TableFailed closedOrCorrupt) {
            // What was read until then is valid.
            close();
        }
    }

    public boolean hasEnded() {
        return cursors.isEmpty();
    }

    /** Releases the table's files before the end. */
    public void close() {
        cursors.values().forEach(RowCursor::close);
        cursors.clear();
    }
}
