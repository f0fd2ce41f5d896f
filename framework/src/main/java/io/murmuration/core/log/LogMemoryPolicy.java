package io.murmuration.core.log;

import io.murmuration.core.model.time.Deadline;

/**
 * Shrinks this log when the node is short of memory, because many groups can exhaust it although each stays within its
 * own limit. Drops only entries that a snapshot includes. Not thread-safe.
 */
final class LogMemoryPolicy {
    /** The minimum limit. A log with less could not accept a single message. */
    private static final long LEAST = 1 << 20;
    /** The share divided by this limits the entries cached as objects, and the size of one array. */
    private static final int PARTS = 16;

    private final LogState state;
    /** The newest snapshot's index at the last request, and when to repeat the request if there is no newer one. */
    private long askedBehind = -1;

    private long askAt;

    LogMemoryPolicy(LogState state) {
        this.state = state;
    }

    /**
     * Sets this log's share of the node's memory. Above half of the share, it compacts the log as far as the snapshot
     * allows, and requests a new snapshot if that is not enough. A leader therefore reaches its share only if no
     * snapshot was taken in time.
     *
     * @param share in bytes as {@link LogTail#bytes} counts; {@link Long#MAX_VALUE} if only the settings apply
     * @param strict whether a leader refuses proposals that would exceed the share
     * @param pin the index after which entries must be kept
     */
    void share(long share, boolean strict, long pin, long now) {
        LogSettings settings = state.settings();
        LogTail tail = state.tail();
        state.bytesMax(strict ? Math.min(settings.logBytesMax(), Math.max(LEAST, share)) : settings.logBytesMax());
        tail.keepRecent(Math.min(settings.recentBytes(), share / PARTS), share / PARTS);
        if (tail.bytes() <= share / 2) {
            return;
        }
        state.prefix().trim(pin, Math.min(settings.tailBytesMax(), share / 4), now);
        long snapshot = state.prefix().index();
        boolean frees = tail.indexBefore(state.applied(), share / 4) > snapshot;
        if (tail.bytes() > share / 2 && frees && (snapshot != askedBehind || Deadline.due(askAt, now))) {
            askedBehind = snapshot;
            askAt = now + Leader.ASK_TIMEOUTS * settings.timeoutNanos();
            state.emit(new Effect.TakeSnapshot());
        }
    }
}
