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

    private long span;
    private long until;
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
        if (!isFit(now)) {
            spreadAt = group.equals(lastGroup) ? spreadAt : now;
        } else {
            span = nextPause(UNFIT_TIMEOUTS * timeout, DOUBLINGS_MAX, span, now - until);
            spreadAt = Deadline.NEVER;
        }
        until = now + span;
        lastGroup = group;
        cause = why;
    }

    /** Doubles the last pause, unless there was none or it has been over for four times its length. */
    public static long nextPause(long first, int doublingsMax, long last, long overFor) {
        return last > 0 && overFor < 4 * last ? Math.min(2 * last, first << doublingsMax) : first;
    }

    /** A stall has not ended, so the wait has not begun. */
    public synchronized void stillStalled(long now) {
        until = now + span;
    }

    public synchronized boolean isFit(long now) {
        return span == 0 || now - until >= 0;
    }

    /** Whether a second group has stalled after a given time, which shows that the cause is the node. */
    public synchronized boolean hasSpreadSince(long since, long now) {
        return spreadAt != Deadline.NEVER && spreadAt - since > 0 && !isFit(now);
    }

    /** A clause that says why this node is unfit, and for how much longer; null if it is fit. */
    public synchronized @Nullable String problem(long now) {
        long seconds = (until - now + 999_999_999) / 1_000_000_000;
        return isFit(now)
                ? null
                : String.format(
                        Locale.ROOT,
                        "%s while it led (it is tried again in %,d s, or after a restart)",
                        cause,
                        seconds);
    }
}
