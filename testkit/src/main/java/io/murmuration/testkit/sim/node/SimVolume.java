package io.murmuration.testkit.sim.node;

import io.murmuration.actor.disk.DiskSpace;
import java.util.EnumMap;
import java.util.Map;

/** The file system that the replicas of a host share with other programs. Until it has a size, it is unlimited. */
public final class SimVolume {

    private final SimHost host;
    private DiskSpace space = new DiskSpace(0);
    private long totalBytes;
    private long foreignBytes;
    private boolean full;

    SimVolume(SimHost host) {
        this.host = host;
    }

    public void resize(long bytes) {
        totalBytes = bytes;
    }

    public boolean isLimited() {
        return totalBytes > 0;
    }

    /** Another program takes or returns space, so that this much is free, or as much as the replicas leave. */
    public void leave(long bytes) {
        foreignBytes = Math.max(0, foreignBytes + freeBytes() - bytes);
    }

    public long freeBytes() {
        return totalBytes
                - foreignBytes
                - host.nodes().stream()
                        .mapToLong(node -> node.disk().usedBytes())
                        .sum();
    }

    boolean fits(long bytes) {
        return !isLimited() || bytes < freeBytes();
    }

    /** Reports the free space to the running process, and makes writes fail while there is none. */
    public void measure() {
        long free = Math.max(0, freeBytes());
        if (full != (free == 0)) {
            full = !full;
            host.nodes().forEach(node -> node.disk().full(full));
        }
        if (host.up()) {
            Map<DiskSpace.Use, DiskSpace.Volume> volumes = new EnumMap<>(DiskSpace.Use.class);
            for (DiskSpace.Use use : DiskSpace.Use.values()) {
                volumes.put(use, new DiskSpace.Volume(totalBytes, free));
            }
            space.measured(volumes);
        }
    }

    void processStarts() {
        space = new DiskSpace(0);
        if (isLimited()) {
            measure();
        }
    }

    /** The production rule, as the current process runs it. */
    public DiskSpace space() {
        return space;
    }
}
