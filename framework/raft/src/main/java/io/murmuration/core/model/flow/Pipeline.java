package io.murmuration.core.model.flow;

import java.util.ArrayDeque;

/**
 * Decides whether a batch may leave before earlier ones are answered. Batching saves processor time and fsyncs, but
 * over a distance it only adds waiting. So batches to a {@linkplain RoundTrips#isDistant distant} peer are paced by the
 * time that they spend in queues: the more load, the fewer and larger they are.
 *
 * <p>It affects only when a message is sent, and needs no timer: what it holds back leaves with the next request or
 * answer. Bounded. Not thread-safe.
 */
public final class Pipeline {
    /** The most batches in flight, and so the most in one round trip. */
    public static final int DEPTH_MAX = 32;

    /** The least average interval between batches, which bounds their cost to a fraction of a core. */
    static final long INTERVAL_NANOS_MIN = 500_000;

    /** How many batches may leave at once after a pause, because requests do not arrive evenly. */
    static final int BURST = 3;

    private record Sent(long number, long at) {}

    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private final RoundTrips trips = new RoundTrips();
    /** When the next batch would leave if all were evenly spaced; undefined while none is in flight. */
    private long evenAt;

    /** Records a batch, also one that left for another reason. Numbers ascend. */
    public void sent(long number, long now) {
        long ahead = inFlight.isEmpty() ? 0 : Math.max(0, evenAt - now);
        evenAt = now + Math.min(ahead + interval(), BURST * interval());
        if (inFlight.size() < DEPTH_MAX) {
            inFlight.add(new Sent(number, now));
        }
    }

    /** Records the answer to all batches up to this number. */
    public void answered(long number, long now) {
        Sent oldest = inFlight.peek();
        if (oldest != null && oldest.number() <= number) {
            trips.add(oldest.at(), now);
            while (!inFlight.isEmpty() && inFlight.element().number() <= number) {
                inFlight.remove();
            }
        }
    }

    /** The number of unanswered batches, up to {@link #DEPTH_MAX}. */
    public int size() {
        return inFlight.size();
    }

    /** Whether another batch may leave now. None may while an answer is overdue, because the peer may be gone. */
    public boolean admits(long now) {
        Sent oldest = inFlight.peek();
        return oldest == null
                || (trips.isDistant()
                        && inFlight.size() < DEPTH_MAX
                        && now - oldest.at() <= 2 * trips.base()
                        && evenAt - now <= (BURST - 1) * interval());
    }

    private long interval() {
        return Math.max(Math.max(INTERVAL_NANOS_MIN, trips.base() / (DEPTH_MAX - BURST)), trips.queueing());
    }
}
