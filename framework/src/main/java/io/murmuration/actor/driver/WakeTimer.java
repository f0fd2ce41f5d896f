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
            host.startTimer(deadline);
        }
    }

    void fired() {
        setTo = Deadline.NEVER;
    }
}
