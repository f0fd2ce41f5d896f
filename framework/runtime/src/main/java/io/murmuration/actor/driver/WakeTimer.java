package io.murmuration.actor.driver;

import io.murmuration.core.model.time.Deadline;

/**
 * Keeps a driver's timer at or before its core's next deadline. Most deadlines move before they are reached, and an
 * early wake-up costs one message, so the timer is not moved for a later deadline. Not thread-safe.
 */
final class WakeTimer {
    private final DriverHost host;
    private final long earlyNanosMax;
    private long setTo = Deadline.NEVER;
    private long dueAt = Deadline.NEVER;

    WakeTimer(DriverHost host) {
        this(host, Long.MAX_VALUE);
    }

    /** A timer that is moved after all if it would fire this much too early. */
    WakeTimer(DriverHost host, long earlyNanosMax) {
        this.host = host;
        this.earlyNanosMax = earlyNanosMax;
    }

    void ensure(long deadline) {
        long early = deadline - setTo;
        if (deadline != Deadline.NEVER && (setTo == Deadline.NEVER || early < 0 || early >= earlyNanosMax)) {
            setTo = deadline;
            long now = host.nanos();
            dueAt = Deadline.due(deadline, now) ? now : deadline;
            host.startTimer(deadline);
        }
    }

    /** When the timer should fire, which is not before it was set. */
    long dueAt() {
        return dueAt;
    }

    void fired() {
        dueAt = Deadline.NEVER;
        setTo = Deadline.NEVER;
    }
}
