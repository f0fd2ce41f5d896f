package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reads the rows of one state that hold the application's values, on any thread, while its replica continues. */
public final class ValueRows {
    /** Only the replies of the newest keys are read from the disk, which can hold hundreds of millions. */
    private static final long NEWEST_KEY_BYTES = 4 << 20;

    private final Map<RowKind, RowCursor> cursors = new EnumMap<>(RowKind.class);

    /** Captures the rows on the Machine's thread, without blocking. */
    public ValueRows(RowTable table, RowCounters counters) {
        long newest = table.backing() == null ? 0 : counters.keys().end() - NEWEST_KEY_BYTES;
        long position = Math.max(newest, counters.keys().retainedFrom());
        cursors.put(RowKind.TIMER, table.unwatchedCursor(RowKind.TIMER.key(0)));
        cursors.put(RowKind.EFFECT, table.unwatchedCursor(RowKind.EFFECT.key(0)));
        cursors.put(RowKind.KEY, table.unwatchedCursor(RowKind.KEY.key(position)));
    }

    /** Must be called once. It ends early if the table fails, which the replica notices when it needs such a row. */
    public void forEach(Consumer<Row> each, BooleanSupplier cancelled) {
        try {
            cursors.forEach((kind, cursor) -> {
                for (Row row = cursor.next();
                        row != null && kind.includes(row) && !cancelled.getAsBoolean();
                        row = cursor.next()) {
                    each.accept(row);
                }
            });
        } catch (TableFailed closedOrCorrupt) {
            // What was read until then is valid.
        } finally {
            cursors.values().forEach(RowCursor::close);
        }
    }
}
