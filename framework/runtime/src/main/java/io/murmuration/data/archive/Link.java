package io.murmuration.data.archive;

import org.jspecify.annotations.Nullable;

/**
 * What an {@link Archive} keeps in the heap of each segment. A month has 260,000 of them.
 *
 * @param beganMillis the time of its checkpoint, or {@link #NO_CHECKPOINT}
 */
record Link(SegmentFile file, long previous, long beganMillis, long endedMillis, Segment.@Nullable Base base) {
    static final long NO_CHECKPOINT = Long.MIN_VALUE;

    static Link of(SegmentFile file, Segment segment) {
        Segment.Checkpoint checkpoint = segment.checkpoint();
        return new Link(
                file,
                segment.previous(),
                checkpoint == null ? NO_CHECKPOINT : checkpoint.began().toEpochMilli(),
                checkpoint == null ? NO_CHECKPOINT : checkpoint.ended().toEpochMilli(),
                segment.base());
    }

    boolean isCheckpoint() {
        return beganMillis != NO_CHECKPOINT;
    }

    Link withoutBase() {
        return new Link(file, previous, beganMillis, endedMillis, null);
    }
}
