package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.EntryId;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The results of a leader's dry runs of entities, until their entries are applied. They include all that the dry runs'
 * table holds beyond the applied one, so one limit bounds both. At that limit, dry runs wait if the table is on disk.
 * Otherwise they continue, and their entries are read or folded again. Not thread-safe.
 */
public final class KeptChanges {
    /** The limit for a table in the heap. */
    private static final long HEAP_TABLE_BYTES_MAX = 512 << 10;

    private final AppliedState<?> committed;
    private final ArrayDeque<Change> changes = new ArrayDeque<>(0);
    private final ArrayDeque<WrittenRows> rows = new ArrayDeque<>(0);
    private long bytes;
    private long rowBytes;
    private boolean reusable = true;

    private record WrittenRows(long index, long bytes) {}

    KeptChanges(AppliedState<?> committed) {
        this.committed = committed;
    }

    private @Nullable Backing disk() {
        RowTable table = committed.table();
        return table == null ? null : table.backing();
    }

    /** A state that later dry runs may modify is not {@code shareable}, so its results are only counted. */
    public void add(Change evaluated, boolean shareable) {
        reusable &=
                shareable && (evaluated.decoded() == null || evaluated.fold().table() != null);
        if (bytes < HEAP_TABLE_BYTES_MAX || disk() != null) {
            ResultTracker results = committed.results();
            Change change = evaluated.decoded() == null
                    ? evaluated
                    : evaluated.withoutDecoded(results == null ? null : results.sumsOf(evaluated));
            changes.add(change);
            bytes += change.bytes();
        }
    }

    /** Counts the rows of timers, effects and keys that a dry run has written. Applying its entry writes them again. */
    public void addRows(long index, long written) {
        if (written > 0) {
            rows.add(new WrittenRows(index, written));
            rowBytes += written;
        }
    }

    /** Removes the results up to an entry, and returns its own if that can be used. */
    @Nullable
    Change take(EntryId id) {
        while (!rows.isEmpty() && rows.element().index() <= id.index()) {
            rowBytes -= rows.remove().bytes();
        }
        Change last = null;
        while (!changes.isEmpty() && changes.element().meta().index() <= id.index()) {
            last = changes.remove();
            bytes -= last.bytes();
        }
        return reusable
                        && last != null
                        && last.meta().index() == id.index()
                        && last.meta().term() == id.term()
                ? last
                : null;
    }

    /** Must be called before any other command can get the index and term of a kept result. */
    public void clear() {
        changes.clear();
        bytes = 0;
        rows.clear();
        rowBytes = 0;
        reusable = true;
    }

    /** By how much the results for a table on disk exceed their limit. Dry runs wait while it is positive. */
    public long excessBytes() {
        Backing disk = disk();
        return disk == null ? 0 : bytes - disk.changesBytesMax() + rowBytes;
    }

    /** The size of all results but the newest, which alone may exceed the limit. */
    public long earlierBytes() {
        return changes.isEmpty() ? 0 : bytes - changes.getLast().bytes();
    }

    public long bytes() {
        return bytes;
    }

    /** All that counts against the limit of a table on disk. */
    public long bytesWithRows() {
        return bytes + rowBytes;
    }
}
