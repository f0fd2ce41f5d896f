package io.murmuration.core.log;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * What a log knows of its node's disk space. While the disk is full, it requests snapshots, because deleted data keeps
 * its space until the next one. Not thread-safe.
 */
final class DiskPressure {

    private final LogState state;
    private DiskLevel level = DiskLevel.AMPLE;
    private boolean exempt;
    private long snapshotAt = Deadline.NEVER;
    private long countedFrom;
    private @Nullable EntryId countedTo;
    private long countedBytes;

    DiskPressure(LogState state) {
        this.state = state;
    }

    DiskLevel level() {
        return level;
    }

    /** Whether the group is too small to matter, so that it may always grow. */
    boolean isExempt() {
        return exempt;
    }

    /** The size of the entries after an index. Counting them walks the log, which most messages leave unchanged. */
    long bytesAfter(long index, EntryId last) {
        if (index != countedFrom || !last.equals(countedTo)) {
            countedFrom = index;
            countedTo = last;
            countedBytes = state.tail().bytesAfter(index);
        }
        return countedBytes;
    }

    /** Returns whether the level has changed. */
    boolean update(DiskLevel next, boolean small, long snapshotNanos, long now) {
        boolean changed = next != level;
        level = next;
        exempt = small;
        if (!level.reaches(DiskLevel.FULL) || state.applied() <= state.prefix().index()) {
            snapshotAt = Deadline.NEVER;
        } else if (snapshotAt == Deadline.NEVER || Deadline.due(snapshotAt, now)) {
            if (snapshotAt != Deadline.NEVER) {
                state.emit(new Effect.TakeSnapshot());
            }
            snapshotAt =
                    Deadline.after(now, Leader.ASK_TIMEOUTS * state.settings().timeoutNanos() + snapshotNanos);
        }
        return changed;
    }

    /** When {@link #update} must be called. */
    long wakeAt() {
        return snapshotAt;
    }
}
