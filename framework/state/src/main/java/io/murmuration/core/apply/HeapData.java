package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.apply.tables.HeapTimers;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.MachineOptions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a replica's entities, timers, effects, events and idempotency keys need. Their bytes count
 * twice, because a snapshot copies them. A plain state is the application's own memory, and does not count.
 */
public final class HeapData {

    private static final int COPIES = 2;
    private static final int ROW_OVERHEAD = 96;

    /** For the indices of a timer, an effect or a key. */
    private static final int ITEM_OVERHEAD = 256;

    /** The sizes of effects and keys include their indices, which a snapshot does not copy. */
    private static final int UNCOPIED_BYTES = 144;

    private HeapData() {}

    public static long of(AppliedState<?> state) {
        FeedRows feed = state.storedFeed();
        boolean onDisk = feed == null || Objects.requireNonNull(state.table()).backing() != null;
        return withoutEventOverhead(state) + (feed == null || onDisk ? 0 : ROW_OVERHEAD * feed.count());
    }

    private static long withoutEventOverhead(AppliedState<?> state) {
        ManagedTables managed = state.managed();
        if (!(managed.timers instanceof HeapTimers timers)) {
            // The table's bytes include their two rows each, but its size counts only entities.
            long rows = 2 * ((long) managed.timers.count() + managed.effects.count() + managed.keys.count());
            rows += managed.keys instanceof RowKeys keys ? keys.partitionRows() : 0;
            return holdsItems(state) ? of(state.table()) + ROW_OVERHEAD * rows : 0;
        }
        long bytes = timers.bytes() + managed.effects.bytes() + managed.keys.bytes();
        long counted = (long) managed.effects.count() + managed.keys.count();
        return of(state.table())
                + COPIES * bytes
                + (long) ITEM_OVERHEAD * managed.timers.count()
                - UNCOPIED_BYTES * counted;
    }

    public static long of(@Nullable RowTable table) {
        return table == null || table.backing() != null
                ? 0
                : COPIES * table.rowBytes() + ROW_OVERHEAD * table.heapCells();
    }

    /** Roughly what the rows, timers and effects in the heap add to a snapshot. */
    public static long storedBytes(AppliedState<?> state) {
        RowTable table = state.table();
        ManagedTables managed = state.managed();
        return (table == null || table.backing() != null ? 0 : table.rowBytes())
                + (managed.timers instanceof HeapTimers timers ? timers.bytes() + managed.effects.bytes() : 0);
    }

    /** Whether the state's timers, effects and keys are in the heap. */
    public static boolean holdsItems(AppliedState<?> state) {
        RowTable table = state.table();
        return !state.managed().areRows() || table == null || table.backing() == null;
    }

    /** A timer, an effect or a key. */
    public static long ofItem(String key, @Nullable Encoded value) {
        return ITEM_OVERHEAD + COPIES * ((long) key.length() + (value == null ? 0 : value.size()));
    }

    /** Several such items, given their total size. */
    public static long ofItems(long count, long bytes) {
        return ITEM_OVERHEAD * count + COPIES * bytes;
    }

    /** Whether a shortage of memory drops the machine's oldest keys, instead of refusing new ones. */
    public static boolean keysYield(MachineOptions options) {
        return !options.refusesKeys() && !options.limitsKeyBytes();
    }
}
