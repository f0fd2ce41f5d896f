package io.murmuration.core.model;

import java.util.List;

/**
 * How short of disk space a group is: no quorum of its running voters has more room than this.
 *
 * @param nodes the voters whose disks are full
 * @param logFull whether the leader's log is beyond its limit, so that its remaining room is for deletions
 */
public record DiskShortage(DiskLevel level, List<String> nodes, boolean logFull) {
    public static final DiskShortage NONE = new DiskShortage(DiskLevel.AMPLE, List.of());

    public DiskShortage(DiskLevel level, List<String> nodes) {
        this(level, nodes, false);
    }

    public boolean limitsGrowth() {
        return level.reaches(DiskLevel.FULL);
    }
}
