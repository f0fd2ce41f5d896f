package io.murmuration.core.model.time;

import java.util.HashSet;
import java.util.Set;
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
    private final Set<Object> marks = new HashSet<>();
    private String cause = "";

    // When a leader on this node last gave way on trial, and until when a trial has shown that the node is slow.
    private long triedAt = Deadline.NEVER;
    private long blamedUntil = Deadline.NEVER;

    /** A leader on this node gives way. The mark is any object that stands for the stall, and the clause names it. */
    public synchronized void stalled(Object mark, String why, long timeout, long now) {
        if (isFit(now)) {
            span = nextPause(UNFIT_TIMEOUTS * timeout, DOUBLINGS_MAX, span, now - until);
            marks.clear();
        }
        until = now + span;
        marks.add(mark);
        cause = why;
    }

    /** A stall has turned out not to be due to this node, which is fit again unless it has had another. */
    public synchronized void withdraw(Object mark) {
        span = marks.remove(mark) && marks.isEmpty() ? 0 : span;
    }

    /**
     * Whether a leader on this node may give way on trial. Until the node is known to be slow, its trials are this far
     * apart. An overload of all shards would otherwise move all their leaderships to the node that is last to try.
     */
    public synchronized boolean beginTrial(long pause, long now) {
        boolean blamed = blamedUntil != Deadline.NEVER && !Deadline.due(blamedUntil, now);
        boolean begins = blamed || triedAt == Deadline.NEVER || now - triedAt >= pause;
        triedAt = begins ? now : triedAt;
        return begins;
    }

    /** A trial has shown that this node is slow, which holds until then. {@link Deadline#NEVER} if it is not. */
    public synchronized void blameUntil(long time) {
        blamedUntil = time;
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

    /** A clause that says why this node is unfit, and for how much longer; null if it is fit. */
    public synchronized @Nullable String problem(long now) {
        long seconds = (until - now + 999_999_999) / 1_000_000_000;
        return isFit(now) ? null : cause + " while it led (it is tried again in " + seconds + " s, or after a restart)";
    }
}
