package io.murmuration.persistence.journal;

/**
 * Tracks the extent and the live records of a segment file.
 *
 * <p>Confined to the recovering thread, and afterwards to the writer thread.
 */
public final class Segment {

    /** A segment is mostly dead if its live records take at most one part in this many of its written bytes. */
    private static final int MOSTLY_DEAD_PART = 3;

    private final SegmentId id;
    private long begin;
    private long end;
    private int live;
    private long liveBytes;

    Segment(SegmentId id, long end) {
        this.id = id;
        this.end = end;
    }

    public SegmentId id() {
        return id;
    }

    /** The offset at which its checkpoint ends. */
    long begin() {
        return begin;
    }

    void beginAt(long offset) {
        begin = offset;
    }

    /** Where the last record ends. */
    public long end() {
        return end;
    }

    void extendTo(long newEnd) {
        end = newEnd;
    }

    void gainLive(int bytes) {
        live++;
        liveBytes += bytes;
    }

    void loseLive(int bytes) {
        live--;
        liveBytes -= bytes;
    }

    long liveBytes() {
        return liveBytes;
    }

    boolean isDead() {
        return live == 0;
    }

    /** Whether copying its live records frees at least twice as many bytes as it writes. */
    boolean isMostlyDead() {
        return liveBytes * MOSTLY_DEAD_PART <= end - begin;
    }

    Checkpoint.Earlier earlier() {
        return new Checkpoint.Earlier(id, end);
    }
}
