package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.core.model.EntryId;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes one file of a timeline, which holds the entries that follow those of the previous file.
 *
 * @param sequence its position in the timeline, from 1
 * @param previous the {@linkplain SegmentFile#hash hash} of the previous segment, or 0
 * @param parts one for each of the timeline's logs
 * @param checkpoint null if a shard was unavailable, or the copying was behind
 * @param base one that was complete before this segment's checkpoint began, and that no earlier segment names
 */
public record Segment(
        Timeline timeline,
        long sequence,
        long previous,
        List<Part> parts,
        @Nullable Checkpoint checkpoint,
        @Nullable Base base) {
    /**
     * What a segment holds of one log.
     *
     * @param last the last entry that the timeline has so far, or the one after which it begins
     * @param nonce that of the epoch of that entry, or 0 if it is unknown
     */
    public record Part(List<Chunk> chunks, EntryId last, long nonce) {}

    /** Consecutive entries in the file, with the CRC32C of their bytes. */
    public record Chunk(long first, long last, long offset, int bytes, int checksum) {}

    /**
     * Proves that the timeline has every entry that was committed at {@code began}, also of an idle shard. The times
     * are the archiver's. A checkpoint begins only after the previous one has ended.
     *
     * @param indices a linearizable index of each log, obtained between the two times. The timeline has all entries up
     *     to them. They are not a consistent cut
     */
    public record Checkpoint(Instant began, Instant ended, List<Long> indices) {}

    /**
     * A backup of each group. They were taken without a pause, so only the log makes them consistent.
     *
     * @param id names its directory
     * @param firstSegment the sequence number from which on the segments have all entries after these backups
     * @param groups one for each of the timeline's logs, and then any placement group
     */
    public record Base(String id, long firstSegment, List<BackupInfo> groups) {}

    public Segment {
        if (parts.size() != timeline.logs().size() || (base != null && checkpoint == null)) {
            throw new IllegalArgumentException("A segment has a part for each log, and a base needs a checkpoint.");
        }
    }
}
