package io.murmuration.core.model.time;

/**
 * Deadline arithmetic on the monotonic clock. Times are compared by their difference, as {@link System#nanoTime}
 * requires.
 */
public final class Deadline {
    /** No deadline at all. */
    public static final long NEVER = Long.MAX_VALUE;

    private Deadline() {}

    /**
     * {@return whether a deadline has been reached}
     *
     * @param at the deadline, or {@link #NEVER}
     */
    public static boolean due(long at, long now) {
        return at != NEVER && now - at >= 0;
    }

    /**
     * {@return the earlier of two deadlines}
     *
     * @param one a deadline, or {@link #NEVER}
     * @param other a deadline, or {@link #NEVER}
     */
    public static long earlier(long one, long other) {
        if (one == NEVER) {
            return other;
        }
        if (other == NEVER) {
            return one;
        }
        return one - other < 0 ? one : other;
    }

    /** {@return the deadline after a delay, adjusted so that it never equals {@link #NEVER}} */
    public static long after(long now, long nanos) {
        long at = now + nanos;
        return at == NEVER ? at - 1 : at;
    }

    /**
     * {@return whether a deadline passed so long ago that this process must have been paused or overloaded}
     *
     * @param at the deadline, or {@link #NEVER}
     * @param slack how late a healthy process may be, in nanoseconds
     */
    public static boolean missed(long at, long now, long slack) {
        return at != NEVER && now - at > slack;
    }
}
