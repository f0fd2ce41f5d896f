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

    private long smoothed = -1;
    private long shortest;
    private long shortestBefore;
    private long periodFrom;

    public void add(long sentAt, long now) {
        long trip = now - sentAt;
        if (smoothed < 0) {
            smoothed = trip;
            shortest = trip;
            shortestBefore = trip;
            periodFrom = now;
        } else if (now - periodFrom >= PERIOD_NANOS) {
            shortestBefore = shortest;
            shortest = trip;
            periodFrom = now;
        }
        shortest = Math.min(shortest, trip);
        smoothed += (trip - smoothed) / 4;
    }

    /** Whether messages spend most of their time traveling, so that more in flight would not delay each other. */
    public boolean isDistant() {
        return hasDistance() && queueing() <= base();
    }

    /** Whether even the shortest round trip is long, whatever the time in queues. */
    public boolean hasDistance() {
        return base() >= DISTANT_NANOS;
    }

    long base() {
        return Math.min(shortest, shortestBefore);
    }

    long queueing() {
        return Math.max(0, smoothed - base());
    }
}
