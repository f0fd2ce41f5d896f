package io.murmuration.core.model.flow;

import io.murmuration.core.model.time.Deadline;

/**
 * Decides whether a queue refuses a new request, from the rate at which it has served earlier ones. A request may wait
 * for nearly its whole timeout, so that a burst is served. Once one has not fitted, the load is more than a burst, and
 * a long queue would serve no more than a short one. Requests then wait for a part of their timeout only.
 *
 * <p>It refuses nothing unless the queue is moving, and requests have really waited long. So neither an outage nor the
 * slow start of a JVM counts as overload. Not thread-safe.
 */
public final class LoadShedder {
    /** Under overload, a request may wait for its timeout divided by this. */
    private static final int OVERLOAD_PARTS = 4;

    /** And for no longer than this, so that the attempts of other shards, which last 10 s, get their turn. */
    private static final long OVERLOAD_WAIT_MAX = 4_000_000_000L;

    /** How long the queue stays short after the last essential request, once one has waited too long. */
    private static final long SHORT_QUEUE_NANOS = 60_000_000_000L;

    /** After this many timeouts the queue may grow again, in case that only its own refusals keep it overloaded. */
    private static final int OVERLOAD_TIMEOUTS_MAX = 12;

    /** The election timeout, T. */
    private final long unit;

    private long periodFrom;
    private long periodLength;
    private long served;
    private long servedAt;
    private long waited;

    // Of the last two periods. The lower value counts, because one pause can spoil only one period.
    private long interval;
    private long intervalBefore;
    private long waitedBefore;

    // Sums over about as long as requests are waiting, because a short slowdown says little about a long wait.
    private double recentNanos;
    private double recentServed;

    /** The timeout that the queue could not meet. Callers with much longer ones may still be sending a burst. */
    private long missed;

    private long missedAt;
    private long overloadedUntil;
    private boolean admittedLast;

    private long shortUntil = Deadline.NEVER;

    public LoadShedder(long electionTimeoutNanos) {
        this.unit = electionTimeoutNanos;
    }

    /** The time that a request must have left to begin a step that has lately taken this long. */
    public long needed(long expected, long timeout) {
        return expected + Math.max(expected / 4, Math.min(timeout / 10, 2 * unit));
    }

    /** Requests have left the queue, after this time in it. */
    public void served(int count, long waitedNanos, long now) {
        // The time for which the queue was empty does not count.
        periodFrom += Math.max(0, now - waitedNanos - servedAt);
        servedAt = now;
        if (served > 0 && now - periodFrom >= unit / 5) {
            periodLength = now - periodFrom;
            intervalBefore = interval;
            interval = periodLength / served;
            waitedBefore = waited;
            double kept = (double) waitedNanos / (waitedNanos + periodLength);
            recentNanos = kept * recentNanos + periodLength;
            recentServed = kept * recentServed + served;
            served = 0;
        }
        periodFrom = served == 0 ? now : periodFrom;
        served += count;
        waited = waitedNanos;
    }

    /** The time between two served requests, or 0 if the queue has not been moving. */
    public long interval(long now) {
        if (intervalBefore == 0 || now - periodFrom > Math.max(unit, 2 * periodLength)) {
            return 0;
        }
        return Math.min(Math.min(interval, intervalBefore), Math.round(recentNanos / recentServed));
    }

    /**
     * Judges a new request.
     *
     * @param ahead how many requests are served before it
     * @param waitMax how long it can wait for those
     */
    public boolean refuses(long ahead, long waitMax, long timeout, long now) {
        return refuses(ahead, waitMax, timeout, OVERLOAD_WAIT_MAX, now);
    }

    /** The same, for a request that may wait no longer than {@code overloadWaitMax} under overload. */
    public boolean refuses(long ahead, long waitMax, long timeout, long overloadWaitMax, long now) {
        long wait = ahead * interval(now);
        if (wait <= 0) {
            admittedLast = true;
            return false;
        }
        if (wait > overloadWaitMax && staysShort(now)) {
            return true;
        }
        if (timeout / 2 >= missedTimeout(now)) {
            boolean late = wait > waitMax && Math.min(waited, waitedBefore) > waitMax / 2;
            if (late) {
                missed(timeout, now);
            }
            return late;
        }
        boolean refused = wait > Math.min(Math.min(waitMax, overloadWaitMax), timeout / OVERLOAD_PARTS);
        if (timeout >= missed / 2) {
            // Refusals alone do not prolong it: callers with longer timeouts may keep the queue long for ever.
            overloadedUntil = refused && admittedLast ? now + missed : overloadedUntil;
            admittedLast = !refused;
        }
        return refused;
    }

    /** A request with this timeout has waited too long, in this queue or in one that feeds it. */
    public void missed(long timeout, long now) {
        if (timeout / 2 >= missedTimeout(now)) {
            missed = timeout;
            missedAt = now;
            overloadedUntil = now + timeout;
        }
    }

    /**
     * A request of an operator or of another shard has been in the queue for this long. Callers with long timeouts
     * never miss theirs, and could keep each attempt of such a request waiting until it is abandoned.
     */
    public void essentialWaits(long nanos, long now) {
        if (staysShort(now) || (nanos > 2 * OVERLOAD_WAIT_MAX && interval(now) > 0)) {
            shortUntil = Deadline.after(now, SHORT_QUEUE_NANOS);
        }
    }

    private boolean staysShort(long now) {
        return shortUntil != Deadline.NEVER && !Deadline.due(shortUntil, now);
    }

    /** The timeout that this queue cannot meet, or 0 if it is not overloaded. */
    public long missedTimeout(long now) {
        return now - overloadedUntil < 0 && (now - missedAt) / OVERLOAD_TIMEOUTS_MAX < missed ? missed : 0;
    }
}
