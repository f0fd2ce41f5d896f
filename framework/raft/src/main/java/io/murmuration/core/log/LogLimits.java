package io.murmuration.core.log;

import io.murmuration.core.model.flow.Pipeline;

/**
 * Derives a log's limits from its settings and its shares of the node's heap and disk. Of the heap, entries get at most
 * a half, entries and the journal's index together three quarters, and reads the rest. Entries that are retained for
 * followers never make the log full. Not thread-safe.
 */
final class LogLimits {
    /** The minimum limit. A log with less could not accept a single message. */
    private static final long LEAST = 1 << 20;

    /**
     * The minimum for entries that wait for the disk or the fold. It fits one message, and many groups can afford it.
     */
    private static final long WAITING_BYTES_MIN = 256 << 10;

    /** The first entries of a new group stay in the heap, because its leader inspects them. */
    private static final long CACHE_BYTES_MIN = 2 << 10;

    /** How many times its heap share a log routinely takes on disk. More would lengthen the replay of many groups. */
    private static final int DISK_FACTOR = 8;

    /** A full pipeline of batches, each with as many bytes of results. */
    private static final long UNCOMMITTED_BYTES_MAX = 2 * Leader.BATCH_BYTES * Pipeline.DEPTH_MAX;

    private final LogState state;
    private long share = Long.MAX_VALUE;
    private boolean strict;
    private long diskShare = Long.MAX_VALUE;
    private long diskBytesMax = Long.MAX_VALUE;
    private long retainableDiskBytes = Long.MAX_VALUE;
    private int logs = 1;
    private long volumeBytes = Long.MAX_VALUE;
    private long overdraftBytes;

    LogLimits(LogState state) {
        this.state = state;
    }

    void shareHeap(long bytes, boolean enforced) {
        share = bytes;
        strict = enforced;
    }

    void shareDisk(long routineShare, long bytesMax) {
        diskShare = routineShare;
        diskBytesMax = bytesMax;
    }

    void shareRetention(long bytesMax, int nodeLogs, long nodeVolumeBytes) {
        retainableDiskBytes = bytesMax;
        logs = nodeLogs;
        volumeBytes = nodeVolumeBytes;
    }

    void allowOverdraft(long bytes) {
        overdraftBytes = bytes;
    }

    /** Whether these bytes exceed only the disk limit, and may do so. */
    boolean overdraws(long added) {
        return added < overdraftBytes
                && usage(added).isExceeded()
                && !usage(added, Long.MAX_VALUE).isExceeded();
    }

    /** Whether the node's logs hold so much that each has been given a share. */
    boolean isScarce() {
        return share != Long.MAX_VALUE;
    }

    /** Whether a dry run may begin. The node's budget learns of a large entry too late to prevent a second one. */
    boolean admitsResults() {
        return state.tail().bytesAfter(state.commit()) <= UNCOMMITTED_BYTES_MAX;
    }

    /** The heap that the log stays within by evicting entries. */
    long heapBytes() {
        return Math.min(state.settings().logBytesMax(), share);
    }

    /** The limit of what cannot be evicted: the configured one, or less while the node's memory is used up. */
    long bytesMax() {
        long configured = state.settings().logBytesMax();
        return strict ? Math.min(configured, Math.max(LEAST, share)) : configured;
    }

    /** The size of the entries in the heap at which eviction begins. */
    long cacheBytes() {
        long heap = heapBytes();
        long left = Math.min(heap / 2, heap / 4 * 3 - state.tail().indexBytesAfter(0));
        return Math.max(CACHE_BYTES_MIN, Math.max(heap / 16, left));
    }

    /**
     * The size of a read. Each follower may hold at least this, and the Machine twice this. A read can take as long as
     * a write, so tiny ones would never catch up. They therefore borrow from the node's memory, as proposals do.
     */
    long readBytes() {
        long parts = 4 * (state.members().everyone().count() + 1);
        long least = Math.min(BatchGate.BATCHES_MAX * Leader.BATCH_BYTES, bytesMax() / parts);
        return Math.max(least, Math.min(ApplyWindow.SLICE_BYTES, heapBytes() / parts));
    }

    /** Reads share a quarter of the heap. Few followers lag at once, so one may take half of that if it is free. */
    long followerReadBytes(long heldByOthers) {
        long free = Math.min(heapBytes() / 8, heapBytes() / 4 - heldByOthers);
        return Math.max(readBytes(), Math.min(ApplyWindow.SLICE_BYTES, free));
    }

    /** How much may wait in the Machine, where eviction cannot free it. */
    long applyWindowBytes() {
        return Math.min(ApplyWindow.WINDOW_BYTES, Math.max(Leader.BATCH_BYTES, heapBytes() / 8));
    }

    /** The size that snapshots and compaction keep the log well within, unless a follower needs more. */
    long routineBytes() {
        return (long) Math.min((double) affordableBytes(), (double) share * DISK_FACTOR);
    }

    /** The same if only the heap and the disk matter, and not the time that a start takes to read the log. */
    long affordableBytes() {
        LogTail tail = state.tail();
        double bytes = (double) diskShare;
        if (tail.indexBytesAfter(0) > heapBytes() / 4) {
            bytes = Math.min(bytes, (double) heapBytes() * tail.evictedBytes() / tail.indexBytesAfter(0));
        }
        return (long) bytes;
    }

    /** The lowest index after which the log may be retained for a follower. */
    long floor() {
        LogTail tail = state.tail();
        long limit = retainedBytesMax();
        long floor = tail.bytes() <= limit ? tail.base().index() : tail.indexBefore(tail.lastIndex(), limit);
        return tail.indexBytesAfter(floor) <= indexBytesMax()
                ? floor
                : tail.firstEvicted(index -> tail.indexBytesAfter(index) <= indexBytesMax());
    }

    /** The size that the entries after an index can reach before {@link #floor} passes it. */
    long retainableBytes(long index) {
        long indexBytes = state.tail().indexBytesAfter(index);
        double indexable = indexBytes == 0
                ? Double.MAX_VALUE
                : (double) indexBytesMax() / indexBytes * state.tail().bytesAfter(index);
        return Math.max(1, Math.min(retainedBytesMax(), (long) indexable));
    }

    private long retainedBytesMax() {
        return Math.min(diskBytesMax, retainableDiskBytes);
    }

    Lag.Retention retention() {
        return new Lag.Retention(retainedBytesMax(), heapBytes(), logs, volumeBytes);
    }

    /** The setting that determines {@link #floor}. */
    String retentionSetting() {
        return (retainableBytes(0) == retainedBytesMax() ? LogView.Limit.DISK : heapLimit()).setting();
    }

    /** The limit that a leader is closest to with this many more bytes. It refuses proposals that would exceed it. */
    LogView.Usage usage(long added) {
        return usage(added, diskBytesMax);
    }

    private LogView.Usage usage(long added, long diskLimit) {
        LogTail tail = state.tail();
        long snapshot = Math.min(state.prefix().index(), state.applied());
        long done = Math.min(state.applied(), state.durability().durable());
        return new LogView.Usage(tail.bytesAfter(done) + added, Math.min(bytesMax(), waitingBytesMax()), heapLimit())
                .orFuller(new LogView.Usage(tail.bytesAfter(snapshot) + added, diskLimit, LogView.Limit.DISK))
                .orFuller(new LogView.Usage(tail.indexBytesAfter(snapshot), indexBytesMax(), heapLimit()));
    }

    /**
     * Whether a follower stays within twice a leader's limits. The shares differ between nodes, so they limit only what
     * a snapshot can free: committing the other entries may take more.
     */
    boolean followerHasRoom(long added) {
        LogTail tail = state.tail();
        long unapplied = tail.bytesAfter(state.applied());
        // One result may exceed any limit, and waiting frees nothing once the Machine has applied all that it can.
        boolean exempt = state.applied() >= state.commit();
        return (exempt || unapplied + added <= 2 * state.settings().logBytesMax())
                && tail.bytesAfter(state.durability().durable()) <= waitingBytesMax()
                && ((tail.bytes() - unapplied) / 2 <= diskBytesMax || added < overdraftBytes)
                && tail.indexBytesAfter(0) <= bytesMax();
    }

    private long waitingBytesMax() {
        return strict ? Math.max(WAITING_BYTES_MIN, share) : Long.MAX_VALUE;
    }

    private long indexBytesMax() {
        return bytesMax() / 4 * 3;
    }

    private LogView.Limit heapLimit() {
        return bytesMax() < state.settings().logBytesMax() ? LogView.Limit.NODE_HEAP : LogView.Limit.HEAP;
    }
}
