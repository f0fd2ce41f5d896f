package io.murmuration.core.model;

/** How short a node is of disk space, in rising order. Members announce these names to their leader. */
public enum DiskLevel {
    AMPLE,
    /** The free space approaches the reserve for deleting, snapshots and compaction. */
    LOW,
    /** Only the reserve is left, so callers may add no data. */
    FULL,
    /** The reserve is running out, so nothing may add or overwrite data. */
    EXHAUSTED;

    public boolean reaches(DiskLevel other) {
        return compareTo(other) >= 0;
    }
}
