package io.murmuration.actor.driver;

import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a table on disk needs a snapshot because it has shrunk. Deletions take little log and heap, so nothing
 * else would write them. Not thread-safe.
 */
final class ShrinkWatch {
    /** Lets one snapshot cover many deletions. */
    private static final long DELAY_NANOS = 2_000_000_000L;

    private long writtenBytes;

    /** The largest size that was written since the last request. */
    private long peakBytes;

    private long dueAt = Deadline.NEVER;

    /** Called after each message. Returns whether to take a snapshot now. */
    boolean isDue(@Nullable RowTable table, DiskLevel level, long now) {
        Backing disk = table == null ? null : table.backing();
        if (table == null || disk == null) {
            return false;
        }
        if (disk.writtenRowBytes() != writtenBytes) {
            writtenBytes = disk.writtenRowBytes();
            peakBytes = Math.max(peakBytes, writtenBytes);
        }
        if (!Backing.hasShrunk(peakBytes, table.rowBytes(), level)) {
            dueAt = Deadline.NEVER;
        } else if (dueAt == Deadline.NEVER) {
            dueAt = Deadline.after(now, DELAY_NANOS);
        } else if (Deadline.due(dueAt, now)) {
            dueAt = Deadline.NEVER;
            peakBytes = table.rowBytes();
            return true;
        }
        return false;
    }

    long wakeAt() {
        return dueAt;
    }
}
