package io.murmuration.core.log;

import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.time.Deadline;
import java.util.stream.LongStream;

/**
 * Keeps this log within its {@link LogLimits}. It evicts entries that the journal can read back, and drops entries that
 * a snapshot includes. Not thread-safe.
 */
final class LogMemoryPolicy {
    /** The heap limit divided by this limits the entries cached as objects, and the size of one array. */
    private static final int PARTS = 16;

    /** A smaller snapshot is downloaded too quickly to justify more than the configured tail. */
    private static final long COSTLY_SNAPSHOT_BYTES = 1 << 20;

    private final LogState state;

    /** The newest snapshot's index at the last request, and when to repeat the request if there is no newer one. */
    private long askedBehind = -1;

    private long askAt;

    /** The index of the last {@link RetentionNotices notice} that this node sent or received, in any term. */
    private long retainedAfter = CompactedPrefix.NO_PIN;

    LogMemoryPolicy(LogState state) {
        this.state = state;
    }

    /**
     * Sets this log's share of the node's memory.
     *
     * @param share in bytes as {@link LogTail#bytes} counts; {@link Long#MAX_VALUE} if only the settings apply
     * @param strict whether a leader refuses proposals that would exceed the share
     */
    void share(long share, boolean strict) {
        state.limits().shareHeap(share, strict);
        long part = state.limits().heapBytes() / PARTS;
        state.tail().keepRecent(Math.min(state.settings().recentBytes(), part), part);
        state.reads().shrink();
    }

    void retainAfter(long index) {
        retainedAfter = index;
    }

    long retainedAfter() {
        return retainedAfter;
    }

    /** Evicts in bulk, to below half of the limit, because the arrays kept for reuse may take as much again. */
    void evict() {
        LogTail tail = state.tail();
        long evictable = Math.min(state.commit(), state.durability().durable());
        long limit = state.limits().cacheBytes();
        if (tail.memoryBytes() > limit && evictable > tail.evictedTo()) {
            tail.evictTo(Math.min(evictable, tail.indexBefore(tail.lastIndex(), limit / 8 * 3)));
        }
    }

    /**
     * Above half of the routine size, compacts the log as far as the snapshot allows, and requests a new snapshot if
     * that is not enough. A leader therefore reaches its limit only if no snapshot was taken in time.
     *
     * @param pin the index after which entries must be kept
     * @param lagging the indexes after which the followers may lack entries
     * @param advancing the same for the followers that are making progress
     */
    void compact(long pin, LongStream lagging, LongStream advancing, long now) {
        LogSettings settings = state.settings();
        LogTail tail = state.tail();
        long share = state.limits().routineBytes();
        if (tail.bytes() <= share / 2) {
            return;
        }
        trim(pin, Math.min(settings.tailBytesMax(), Math.max(share / 4, tailFor(lagging))), advancing, now);
        long snapshot = state.prefix().index();
        boolean frees = tail.indexBefore(state.applied(), share / 4) > snapshot;
        if (tail.bytes() > share / 2 && frees && (snapshot != askedBehind || Deadline.due(askAt, now))) {
            askedBehind = snapshot;
            askAt = now + Leader.ASK_TIMEOUTS * settings.timeoutNanos();
            state.emit(new Effect.TakeSnapshot());
        }
    }

    /**
     * Compacts the log to a tail, but not past a follower that is making progress. Under load, each download would make
     * the followers of other groups lag, until those need snapshots too. A tail of 0 is never extended.
     */
    void trim(long pin, long tailBytes, LongStream advancing, long now) {
        boolean waits = tailBytes > 0 && isDownloadCostly();
        state.prefix().trim(pin, waits ? Math.max(tailBytes, tailFor(advancing)) : tailBytes, now);
    }

    boolean isDownloadCostly() {
        Held snapshot = state.prefix().held();
        return snapshot != null && snapshot.size() >= COSTLY_SNAPSHOT_BYTES;
    }

    /**
     * The tail that spares followers a download, where that would be larger than the entries that they lack. On a small
     * heap, the routine tail does not last as long as a restart under load.
     */
    private long tailFor(LongStream lagging) {
        Held snapshot = state.prefix().held();
        if (snapshot == null) {
            return 0;
        }
        LogTail tail = state.tail();
        long limit = Math.min(snapshot.size(), state.limits().affordableBytes() / 2);
        long lacking = lagging.filter(index -> index >= tail.base().index() && index <= tail.lastIndex())
                .map(tail::bytesAfter)
                .filter(bytes -> bytes <= limit)
                .max()
                .orElse(0);
        return lacking - tail.bytesAfter(Math.min(snapshot.last().index(), tail.lastIndex()));
    }
}
