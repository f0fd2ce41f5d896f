package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import java.util.Objects;

/**
 * Decides when the changes of a table on disk {@linkplain Backing#spill spill} into its write buffer, and when that
 * needs a snapshot. Each change copies a path of the table's tree, which is cheap only while the tree is small. Nothing
 * depends on a spill: changes that stay in the heap are written by a snapshot. Not thread-safe.
 */
final class SpillPolicy {
    private static final long BYTES_MIN = 32 << 10;

    /** More would occupy the Machine for too long. */
    private static final long BYTES_MAX = 16 << 20;

    /** Staggering leaves three quarters of this on average, which for all replicas is half of the engine's memory. */
    private static final int BUFFER_PER_HEAP = 4;

    /** After this many reviews without a spill, a replica counts as idle. Reviews come with the heartbeats. */
    private static final int QUIET_REVIEWS_MIN = 32;

    private static final int QUIET_REVIEWS_MAX = 16 * QUIET_REVIEWS_MIN;

    private final SnapshotTrigger trigger;

    /** The size of the changes when the last spill was refused, or 0. */
    private long refusedBytes;

    /** False from a request until a spill or a pause, because a snapshot that has just failed would fail again. */
    private boolean mayRequest;

    private int quietReviews;
    private int pauseReviews = QUIET_REVIEWS_MIN;

    SpillPolicy(SnapshotTrigger trigger) {
        this.trigger = trigger;
    }

    /** Called between two entries. Returns whether the changes have spilled. */
    boolean spill(RowTable table) {
        Backing disk = Objects.requireNonNull(table.backing());
        long bytes = table.changesBytes();
        refusedBytes = bytes < refusedBytes ? 0 : refusedBytes;
        // The checkpoint of a running snapshot must not contain later rows.
        if (trigger.isRunning() || bytes <= 2 * refusedBytes || bytes > BYTES_MAX) {
            return false;
        }
        if (bytes < Math.min(BYTES_MIN, disk.changesBytesMax() / 2)) {
            return false;
        }
        boolean fits = disk.spilledBytes() + bytes <= bufferBytes(disk);
        if (!fits) {
            requestSnapshot(disk);
        }
        boolean spilled = fits && disk.spill(table);
        refusedBytes = spilled ? 0 : bytes;
        if (spilled) {
            mayRequest = true;
            quietReviews = 0;
            pauseReviews = QUIET_REVIEWS_MIN;
        }
        return spilled;
    }

    /** Called after a snapshot, which has emptied the write buffer. */
    void forgetRefusal() {
        refusedBytes = 0;
    }

    /** Called regularly, because the memory or disk space of an idle replica may be needed too. */
    void review(Backing disk) {
        if (trigger.isRunning() || disk.spilledBytes() == 0) {
            return;
        }
        quietReviews = (quietReviews + 1) % pauseReviews;
        boolean idle = quietReviews == 0;
        mayRequest |= idle;
        if (disk.spilledBytes() > bufferBytes(disk) || disk.isReclaiming() || (idle && disk.keepsReplacedFiles())) {
            requestSnapshot(disk);
        }
    }

    private long bufferBytes(Backing disk) {
        return trigger.staggered(BUFFER_PER_HEAP * disk.changesBytesMax());
    }

    private void requestSnapshot(Backing disk) {
        if (mayRequest && disk.spilledBytes() > 0) {
            trigger.want();
            quietReviews = 0;
            pauseReviews = Math.min(2 * pauseReviews, QUIET_REVIEWS_MAX);
        }
        mayRequest = false;
    }
}
