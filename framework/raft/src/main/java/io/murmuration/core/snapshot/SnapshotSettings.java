package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.table.TableEnvelope;
import java.time.Duration;

/**
 * The group settings that {@link Snapshots} uses.
 *
 * @param chunkBytes the most snapshot bytes in one message
 * @param electionTimeout T: the holder is probed if a request is unanswered for T/2
 * @param bytesMax the largest snapshot that is saved or downloaded
 * @param table where the replica keeps its entities
 */
public record SnapshotSettings(int chunkBytes, Duration electionTimeout, long bytesMax, Table table) {
    /** Where a replica keeps its entities. */
    public enum Table {
        /** Its machine has none. */
        NONE,
        HEAP,
        /** Downloads are streamed into a table, so {@code bytesMax} does not limit them. */
        DISK
    }

    /** The largest array. Snapshot stores other than the embedded one need the snapshot in a single array. */
    private static final long BYTES_LIMIT = Integer.MAX_VALUE - 64;

    /** Checks the ranges. */
    public SnapshotSettings {
        if (chunkBytes <= 0 || electionTimeout.isNegative() || electionTimeout.isZero()) {
            throw new IllegalArgumentException("Chunk size and election timeout must be positive, but they are "
                    + chunkBytes + " and " + electionTimeout + ".");
        }
        if (bytesMax <= 0 || bytesMax > BYTES_LIMIT) {
            throw new IllegalArgumentException("The snapshot size limit must be 1 to " + BYTES_LIMIT
                    + " bytes, but it is " + bytesMax + ". Split a larger state into more groups.");
        }
    }

    /** Creates the settings of a machine without entities. */
    public SnapshotSettings(int chunkBytes, Duration electionTimeout, long bytesMax) {
        this(chunkBytes, electionTimeout, bytesMax, Table.NONE);
    }

    /** The size of a stored snapshot when it is sent, which includes any entities that are stored apart from it. */
    public long transferBytes(Blocks stored) {
        return table == Table.NONE ? stored.size() : TableEnvelope.transferBytes(stored);
    }

    /** {@code count} times T, in nanoseconds. */
    long timeouts(long count) {
        return count * electionTimeout.toNanos();
    }
}
