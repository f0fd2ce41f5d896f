package io.murmuration.core.log;

import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.flow.WaitingLine;
import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/** Holds one place in a {@link WaitingLine}, and tells when to ask for it again. Not thread-safe. */
final class Turn {
    /** How long a place lasts, in T. */
    static final int PLACE_TIMEOUTS = 4;

    /** The large entries that all groups of a node hold for one purpose. The first in line may have any size. */
    private static final long BYTES_MAX = 8L << 20;

    private @Nullable WaitingLine joined;
    private long askAt = Deadline.NEVER;

    boolean take(WaitingLine line, long bytes, long timeout, long now) {
        joined = line;
        long expiresAt = Deadline.after(now, PLACE_TIMEOUTS * timeout);
        boolean admitted = line.join(this, bytes, Math.max(0, BYTES_MAX - bytes), expiresAt, now);
        askAt = admitted ? Deadline.NEVER : LinkWindow.askAgainAt(timeout, now);
        return admitted;
    }

    long wakeAt() {
        return askAt;
    }

    /** Keeps the place until it expires. */
    void stopAsking() {
        askAt = Deadline.NEVER;
    }

    void release() {
        if (joined != null) {
            joined.leave(this);
            joined = null;
        }
        stopAsking();
    }
}
