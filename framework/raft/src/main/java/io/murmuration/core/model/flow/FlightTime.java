package io.murmuration.core.model.flow;

/**
 * Measures how long the work of a pipeline takes, one item at a time. It reports the shorter of the last two times,
 * because a pause delays all that is in flight, but nothing that begins after it. Not thread-safe.
 */
public final class FlightTime {
    /** The item that is being timed, or 0. */
    private long number;

    private long beganAt;
    private long last;
    private long before;

    /** An item begins. Numbers are positive, and ascend. */
    public void began(long item, long now) {
        if (number == 0) {
            number = item;
            beganAt = now;
        }
    }

    /** The items up to this one have ended. Returns whether that completes a measurement. */
    public boolean ended(long item, long now) {
        if (number == 0 || item < number) {
            return false;
        }
        number = 0;
        before = last;
        last = now - beganAt;
        return true;
    }

    /** Returns 0 before the second measurement. */
    public long nanos() {
        return Math.min(last, before);
    }
}
