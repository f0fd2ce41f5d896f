package io.murmuration.actor.memory;

/** Limits the old states that the scans of all feeds on a node keep in the heap. One may exceed it. Thread-safe. */
public final class ScanBudget {
    private final long bytesMax;
    private long held;

    ScanBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** What to take while a state's size is unknown, so that only one is encoded at a time. */
    public long unknownBytes() {
        return bytesMax / 2 + 1;
    }

    public synchronized boolean take(long bytes) {
        boolean fits = held == 0 || held + bytes <= bytesMax;
        held += fits ? bytes : 0;
        return fits;
    }

    public synchronized void add(long bytes) {
        held += bytes;
    }
}
