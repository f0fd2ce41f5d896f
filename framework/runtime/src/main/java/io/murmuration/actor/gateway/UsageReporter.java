package io.murmuration.actor.gateway;

import io.murmuration.actor.GroupMessage;
import java.util.function.Consumer;

/**
 * Tells a client's actor when its Gateway needs to know the members, so that an idle client needs no timer. Under
 * steady load that takes one message in {@link #AHEAD_TIMEOUTS} T. Not thread-safe.
 */
final class UsageReporter {
    private static final int AHEAD_TIMEOUTS = 10;

    private final Consumer<GroupMessage> parent;
    private final long timeoutNanos;
    private long until;
    private long detours;
    private long misroutedAt;

    UsageReporter(Consumer<GroupMessage> parent, long timeoutNanos, long now) {
        this.parent = parent;
        this.timeoutNanos = timeoutNanos;
        this.until = now;
        this.misroutedAt = now;
    }

    /** The Gateway has taken a request with this deadline. */
    void request(long deadline) {
        if (deadline - until > 0) {
            until = deadline + AHEAD_TIMEOUTS * timeoutNanos;
            parent.accept(new GroupMessage.InUse(until, false));
        }
    }

    /** The Gateway sends a message, and has changed its targets this often. Reported at most every T / 2. */
    void sending(long detoursSoFar, long now) {
        if (detoursSoFar != detours && now - misroutedAt >= timeoutNanos / 2) {
            detours = detoursSoFar;
            misroutedAt = now;
            parent.accept(new GroupMessage.InUse(until, true));
        }
    }
}
