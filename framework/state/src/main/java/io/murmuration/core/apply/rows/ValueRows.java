package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.util.Arrays;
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

    /** For each kind that has not ended, the key at which its unread rows begin. */
    private final Map<RowKind, byte[]> positions = new EnumMap<>(RowKind.class);

    private final long timerMoves;
    private boolean failed;

    /** Captures the rows on the Machine's thread, without blocking. */
    public ValueRows(RowTable table, RowCounters counters, Timers timers) {
        long newest = table.backing() == null ? 0 : counters.keys().end() - NEWEST_KEY_BYTES;
        long position = Math.max(newest, counters.keys().retainedFrom());
        positions.put(RowKind.TIMER, RowKind.TIMER.key(0));
        positions.put(RowKind.EFFECT, RowKind.EFFECT.key(0));
        positions.put(RowKind.KEY, RowKind.KEY.key(position));
        timerMoves = ((RowTimers) timers).moves();
        open(table);
    }

    private void open(RowTable table) {
        positions.forEach((kind, from) -> cursors.put(kind, table.unwatchedCursor(from)));
    }

    /**
     * Continues after {@link #close} in a later version of the table, on the Machine's thread. Returns false if a timer
     * may have moved from the unread rows to the others.
     */
    public boolean resumeIn(RowTable later, Timers timers) {
        if (positions.containsKey(RowKind.TIMER) && ((RowTimers) timers).moves() != timerMoves) {
            return false;
        }
        open(later);
        return true;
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
                    positions.remove(kind);
                    cursor.close();
                    continue;
                }
                positions.put(kind, Arrays.copyOf(row.key(), row.key().length + 1));
                each.accept(row);
                if (timeIsUp.getAsBoolean()) {
                    return;
                }
            }
        } catch (TableFailed closedOrCorrupt) {
            // What was read until then is valid.
            failed = true;
            close();
        }
    }

    public boolean hasEnded() {
        return cursors.isEmpty();
    }

    /** Whether the rows have ended early. */
    public boolean hasFailed() {
        return failed;
    }

    /** Releases the table's files before the end. */
    public void close() {
        cursors.values().forEach(RowCursor::close);
        cursors.clear();
    }
}
