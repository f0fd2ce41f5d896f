package io.murmuration.core.log;

import io.murmuration.core.model.Deadline;

/**
 * What this log gives back when the memory of its node is scarce, so that many groups do not fill it although each
 * keeps to its own bounds; mutable. Nothing is given up that is not in a snapshot.
 */
final class LogMemoryPolicy {
    /** A log that is refused so much or less could not take a single message. */
    private static final long LEAST = 1 << 20;
    /** The part of a share that is kept as objects, too, and that one array may hold. */
    private static final int PARTS = 16;

    private final LogState state;
    /**
     * The newest snapshot when one was asked for last, and when it makes sense to ask again although it is still that.
     */
    private long askedBehind = -1;

    private long askAt;

    LogMemoryPolicy(LogState state) {
        this.state = state;
    }

    /**
     * Says how much this log may take. From half of that on it is forgotten as far as a snapshot includes it, and one
     * is asked for if that does not do: a leader that refuses what exceeds the share must have come there because no
     * snapshot was taken in time, and not because nothing was given back.
     *
     * @param share in bytes as {@link LogTail#bytes} counts; {@link Long#MAX_VALUE} if the settings alone count
     * @param strict whether a leader is to refuse what would exceed the share
     * @param pin what lies behind this index is needed
     * @param now the monotonic clock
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
