package io.murmuration.persistence.snapshot;

import org.jspecify.annotations.Nullable;

/**
 * A stored snapshot.
 *
 * @param timestamp when it was taken, in milliseconds since 1970
 * @param metadata what the persistent actor attached, or null
 */
public record SnapshotRecord(
        String persistenceId,
        long sequenceNr,
        long timestamp,
        @Nullable StoredObject metadata,
        SnapshotState state) {}
