package io.murmuration.core.model.flow;

/**
 * Tells distance from load, as TCP Vegas does: the shortest recent round trip is what the network and an idle disk
 * take, and the rest of a round trip is spent in queues. Not thread-safe.
 */
public final class RoundTrips {
    /** Nearer peers answer before more messages in flight would pay for their processor time. */
    static final long DISTANT_NANOS = 1_000_000;

    /** The shortest round trip is forgotten after one to two such periods, because routes and quorums change. */
    static final long PERIOD_NANOS = 10_000_000_000L;

    private final int smoothing;
    private int coldTrips;
    private long smoothed = -1;
    private long shortest = Long.MAX_VALUE;
    private long shortestBefore = Long.MAX_VALUE;
    private long periodFrom;

    public RoundTrips() {
        this(4, 1);
    }

    /** The average spans about {@code smoothing} trips. Each of the first {@code coldTrips} replaces it. */
    public RoundTrips(int smoothing, int coldTrips) {
        this.smoothing = smoothing;
        this.coldTrips = coldTrips;
    }

    public void add(long sentAt, long now) {
        add(now - sentAt, false, now);
    }

    /**
     * A trip that is {@code explained} by load is no sign of distance, so it keeps the shortest one from being
     * forgotten.
     */
    public void add(long trip, boolean explained, long now) {
        long least = explained && smoothed >= 0 ? Math.min(trip, base()) : trip;
        if (coldTrips > 0) {
            coldTrips--;
            smoothed = trip;
            periodFrom = now;
        } else if (now - periodFrom >= PERIOD_NANOS) {
            shortestBefore = shortest;
            shortest = least;
            periodFrom = now;
        }
        shortest = Math.min(shortest, least);
        smoothed += (trip - smoothed) / smoothing;
    }

    /** The average trip, or -1 before the first. */
    public long usualNanos() {
        return smoothed;
    }

    /** Whether messages spend most of their time traveling, so that more in flight would not delay each other. */
    public boolean isDistant() {
        return hasDistance() && queueing() <= base();
    }

    /** Whether even the shortest round trip is long, whatever the time in queues. */
    public boolean hasDistance() {
        return base() >= DISTANT_NANOS;
    }

    public long base() {
        return smoothed < 0 ? 0 : Math.min(shortest, shortestBefore);
    }

    long queueing() {
        return Math.max(0, smoothed - base());
    }
}
