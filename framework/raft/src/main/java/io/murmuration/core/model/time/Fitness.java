package io.murmuration.core.model.time;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that this node has given up a leadership because it stalled, so that none of its groups is handed to it for
 * a while. A follower does less work than a leader, so its health cannot show that the cause has ended. Only leading
 * again can, and each such trial that fails doubles the wait. It lasts as long as the process. Thread-safe.
 */
public final class Fitness {
    /** For how many election timeouts after its first stall a node is unfit. */
    public static final int UNFIT_TIMEOUTS = 60;

    private static final int DOUBLINGS_MAX = 4;

    private final Backoff unfit = new Backoff(DOUBLINGS_MAX);
    private @Nullable Object lastGroup;
    private String cause = "";
    /** When a stall last followed one in another group. */
    private long spreadAt = Deadline.NEVER;

    /**
     * A leader on this node gives way.
     *
     * @param group any object that stands for the group
     * @param why a clause that names the stall
     */
    public synchronized void stalled(Object group, String why, long timeout, long now) {
        if (unfit.lasts(now)) {
            unfit.restart(now);
            spreadAt = group.equals(lastGroup) ? spreadAt : now;
        } else {
            unfit.begin(UNFIT_TIMEOUTS * timeout, now);
            spreadAt = Deadline.NEVER;
        }
        lastGroup = group;
        cause = why;
    }

    /** A stall has not ended, so the wait has not begun. */
    public synchronized void stillStalled(long now) {
        unfit.restart(now);
    }

    public synchronized boolean isFit(long now) {
        return !unfit.lasts(now);
    }

    /** Whether a second group has stalled after a given time, which shows that the cause is the node. */
    public synchronized boolean hasSpreadSince(long since, long now) {
        return spreadAt != Deadline.NEVER && spreadAt - since > 0 && unfit.lasts(now);
    }

    /** A clause that says why this node is unfit, and for how much longer; null if it is fit. */
    public synchronized @Nullable String problem(long now) {
        long seconds = (unfit.remaining(now) + 999_999_999) / 1_000_000_000;
        return seconds == 0
                ? null
                : String.format(
                        Locale.ROOT,
                        "%s while it led (it is tried again in %,d s, or after a restart)",
                        cause,
                        seconds);
    }
}
