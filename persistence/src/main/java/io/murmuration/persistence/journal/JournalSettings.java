package io.murmuration.persistence.journal;

import io.murmuration.persistence.StorageException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * The journal's size limits, and its sources of checksums and randomness.
 *
 * @param segmentBytes the size at which a new segment begins; one write group may exceed it
 * @param queueBytes how many bytes may wait for the disk before writes are refused
 * @param groupBytes the most bytes per fsync; a single request may exceed it
 * @param preallocatedBytes how far zeros are written ahead of the end of the log
 * @param salts supplies the random part of a segment's identity
 * @param markIntervalMillis the pause between updates of the {@link DurableMark}
 */
public record JournalSettings(
        long segmentBytes,
        long queueBytes,
        int groupBytes,
        int preallocatedBytes,
        Supplier<? extends Checksum> checksums,
        LongSupplier salts,
        long markIntervalMillis) {

    public static final long SEGMENT_BYTES_DEFAULT = 64L << 20;
    static final long SEGMENT_BYTES_MAX = 1L << 30;
    /** Means half of the heap. The queue grows with the number of persistent actors, and must fit in memory. */
    public static final long QUEUE_BYTES_DEFAULT = 0;

    private static final int SEGMENTS_PER_VOLUME = 64;
    private static final int GROUP_BYTES = 4 << 20;
    private static final int PREALLOCATED_BYTES = 1 << 20;
    private static final long MARK_INTERVAL_MILLIS = 500;

    public JournalSettings {
        if (segmentBytes < 1 || segmentBytes > SEGMENT_BYTES_MAX) {
            throw new StorageException("murmuration.journal.segment-bytes is " + segmentBytes
                    + " but must be between 1 and " + SEGMENT_BYTES_MAX + " (1 GiB).");
        }
        if (queueBytes < 1) {
            throw new StorageException("murmuration.journal.queue-bytes is " + queueBytes
                    + " but must be positive, or 0 for half of the heap.");
        }
    }

    public static JournalSettings of(long segmentBytes, long queueBytes) {
        return new JournalSettings(
                segmentBytes,
                queueBytes == QUEUE_BYTES_DEFAULT ? Runtime.getRuntime().maxMemory() / 2 : queueBytes,
                GROUP_BYTES,
                PREALLOCATED_BYTES,
                CRC32C::new,
                () -> ThreadLocalRandom.current().nextLong(),
                MARK_INTERVAL_MILLIS);
    }

    /** Keeps the newest and the spare segments from filling a small volume. A size of 0 is unknown. */
    public JournalSettings fitting(long volumeBytes) {
        long fitting =
                volumeBytes == 0 ? segmentBytes : Math.max(PREALLOCATED_BYTES, volumeBytes / SEGMENTS_PER_VOLUME);
        return new JournalSettings(
                Math.min(segmentBytes, fitting),
                queueBytes,
                groupBytes,
                preallocatedBytes,
                checksums,
                salts,
                markIntervalMillis);
    }
}
