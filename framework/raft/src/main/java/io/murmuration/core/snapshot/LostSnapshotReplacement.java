package io.murmuration.core.snapshot;

import io.murmuration.core.model.time.Deadline;

/**
 * Asks the Machine for a snapshot to replace one that can no longer be read, until the owner drops this object. The log
 * that the lost snapshot covered is gone, so without a replacement a leader cannot catch up a lagging follower, and an
 * idle group would never take one by itself. Not thread-safe.
 */
final class LostSnapshotReplacement {
    /** The pause between two requests starts at one election timeout and doubles up to this many. */
    static final int PAUSE_TIMEOUTS_MAX = 8;

    private final SnapshotSettings settings;
    private final EffectBuffer out;
    private final long index;
    private int pauseTimeouts = 1;
    private long askAt;

    LostSnapshotReplacement(SnapshotSettings settings, EffectBuffer out, long index, long now) {
        this.settings = settings;
        this.out = out;
        this.index = index;
        this.askAt = now;
    }

    /** The lowest index that the replacement must include. */
    long index() {
        return index;
    }

    long askAt() {
        return askAt;
    }

    /** Sends the request if it is due, unless a snapshot is being taken. */
    void wake(boolean taking, long now) {
        if (!Deadline.due(askAt, now)) {
            return;
        }
        askAt = Deadline.after(now, settings.timeouts(pauseTimeouts));
        pauseTimeouts = Math.min(2 * pauseTimeouts, PAUSE_TIMEOUTS_MAX);
        if (!taking) {
            out.emit(new Effect.TakeNow());
        }
    }
}
