package io.murmuration.core.model;

import java.util.List;

/**
 * How short of disk space a group is: no quorum of its running voters has more room than this.
 *
 * @param nodes the voters whose disks are full
 */
public record DiskShortage(DiskLevel level, List<String> nodes) {
    public static final DiskShortage NONE = new DiskShortage(DiskLevel.AMPLE, List.of());

    public boolean limitsGrowth() {
        return level.reaches(DiskLevel.FULL);
    }
}
