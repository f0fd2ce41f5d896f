package io.murmuration.core.log;

import io.murmuration.core.model.flow.LargeEntryLine;
import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/** Holds one place in a {@link LargeEntryLine}, and tells when to ask for it again. Not thread-safe. */
final class Turn {
    /** How long a place lasts, in T. */
    static final int PLACE_TIMEOUTS = 4;

    private @Nullable LargeEntryLine joined;
    private long askAt = Deadline.NEVER;

    boolean take(LargeEntryLine line, long bytes, long timeout, long now) {
        joined = line;
        boolean admitted = line.admit(this, bytes, Deadline.after(now, PLACE_TIMEOUTS * timeout), now);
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
