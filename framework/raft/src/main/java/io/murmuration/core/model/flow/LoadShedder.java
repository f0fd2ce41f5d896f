package io.murmuration.core.model.flow;

import java.time.Duration;

/**
 * Decides whether a request would be answered too late, from the length of its queue and the rate at which that has
 * served earlier ones. It refuses nothing unless the queue is moving, and requests have really waited long. So neither
 * an outage nor the slow start of a JVM counts as overload.
 *
 * <p>Under lasting overload, a long queue serves no more than a short one, and only makes every caller wait. Once the
 * refusals amount to a timeout of work, each further one therefore shortens the queue by half a request. That ends when
 * the queue is empty or the refusals stop. Not thread-safe.
 */
public final class LoadShedder {
    /** A request may always wait for its timeout divided by this. */
    private static final int SHORT_QUEUE_PARTS = 8;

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

    /** The work that has been refused since the queue was last empty, but no more than fits into that time. */
    private long surplus;

    private long surplusFrom;
    private long surplusUntil;

    public LoadShedder(long electionTimeoutNanos) {
        this.unit = electionTimeoutNanos;
    }

    /** The time that a request must have left to begin a step that has lately taken this long. */
    public long needed(long expected, long timeout) {
        return expected + Math.max(expected / 4, Math.min(timeout / 10, 2 * unit));
    }

    /** Requests have left the queue, after this time in it. */
    public void served(int count, long waitedNanos, long now) {
        long empty = now - waitedNanos - servedAt;
        if (empty > 0 || waitedNanos < unit / 10) {
            emptied();
        }
        periodFrom += Math.max(0, empty);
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

    /** Requests no longer have to wait. */
    public void emptied() {
        surplus = 0;
    }

    /** The time between two served requests, or 0 if the queue has not been moving. */
    public long interval(long now) {
        if (intervalBefore == 0 || now - periodFrom > Math.max(unit, 2 * periodLength)) {
            return 0;
        }
        return Math.min(Math.min(interval, intervalBefore), Math.round(recentNanos / recentServed));
    }

    /**
     * Whether a waiting request will get its turn in time. One that will not keeps its place, in case the queue speeds
     * up, but must not count as ahead of a new one.
     */
    public boolean fits(long ahead, long waitMax, long now) {
        return ahead * interval(now) <= waitMax;
    }

    /**
     * Judges a new request.
     *
     * @param ahead how many requests are served before it
     * @param waitMax how long it can wait for those
     */
    public boolean refuses(long ahead, long waitMax, long timeout, long now) {
        surplus = now - surplusUntil < 0 ? surplus : 0;
        long shortened = Math.max(timeout / SHORT_QUEUE_PARTS, waitMax - Math.max(0, surplus - timeout) / 2);
        long allowed = Math.min(waitMax, shortened);
        boolean late = ahead * interval(now) > Math.max(0, allowed) && Math.min(waited, waitedBefore) > allowed / 2;
        if (late) {
            refused(timeout, now);
        }
        return late;
    }

    /** Counts a refusal. Those of impatient callers never add up to enough to affect patient ones. */
    public void refused(long timeout, long now) {
        surplusFrom = surplus == 0 ? now - 1 : surplusFrom;
        surplusUntil = surplus == 0 || now + timeout - surplusUntil > 0 ? now + timeout : surplusUntil;
        if (surplus / 3 < timeout) {
            surplus = Math.min(surplus + interval(now), now - surplusFrom);
        }
    }

    /** By how much the queue is too long for this timeout, and at least T. */
    public Duration retryAfter(long timeout, long now) {
        return Duration.ofNanos(Math.max(unit, interval(now) == 0 ? 0 : Math.min(waited, waitedBefore) - timeout));
    }
}
