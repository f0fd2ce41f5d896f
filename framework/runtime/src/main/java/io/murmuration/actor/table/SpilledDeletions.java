package io.murmuration.actor.table;

import io.murmuration.core.model.table.Row;
import java.util.List;

/**
 * Estimates the disk space of the deletions in a write buffer, which the engine cannot list. It compresses the keys of
 * one spill whenever their total size has doubled. Thread-safe.
 */
final class SpilledDeletions {
    private long count;
    private long keyBytes;
    private long sampledAtBytes;
    private double ratio;
    private double compressedBytes;

    synchronized void add(List<Row> rows) {
        long bytes = 0;
        for (Row row : rows) {
            if (row.isDeleted()) {
                count++;
                bytes += row.key().length;
            }
        }
        keyBytes += bytes;
        if (keyBytes > 2 * sampledAtBytes) {
            sampledAtBytes = keyBytes;
            long compressed = SnapshotRoom.compressedBytes(
                    each -> rows.stream().filter(Row::isDeleted).forEach(each), true);
            ratio = Math.min(1, (double) compressed / bytes);
        }
        compressedBytes += ratio * bytes;
    }

    /** The compressed size of at most this many, because the engine may have flushed the others. */
    synchronized long bytesOf(long countMax) {
        return count == 0 ? 0 : (long) (compressedBytes * Math.min(count, countMax) / count);
    }

    synchronized void flushed() {
        count = 0;
        keyBytes = 0;
        sampledAtBytes = 0;
        compressedBytes = 0;
    }
}
