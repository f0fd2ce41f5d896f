package io.murmuration.persistence.snapshot;

/**
 * Selects snapshots by sequence number and timestamp. All bounds are inclusive.
 *
 * @param timestampMin the earliest time, in milliseconds since 1970
 * @param timestampMax the latest time, in milliseconds since 1970
 */
public record SnapshotRange(long sequenceNrMin, long sequenceNrMax, long timestampMin, long timestampMax) {

    public static SnapshotRange upTo(long sequenceNr) {
        return new SnapshotRange(0, sequenceNr, 0, Long.MAX_VALUE);
    }

    public static SnapshotRange exactly(long sequenceNr) {
        return new SnapshotRange(sequenceNr, sequenceNr, 0, Long.MAX_VALUE);
    }

    boolean contains(long sequenceNr, long timestamp) {
        return sequenceNr >= sequenceNrMin
                && sequenceNr <= sequenceNrMax
                && timestamp >= timestampMin
                && timestamp <= timestampMax;
    }
}
