package io.murmuration.actor;

import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.dispatch.ShortTimers;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a burst of requests in one batch. Callers that are answered together tend to ask again together, and the first
 * of them would otherwise take a whole round alone while the rest wait for the next. So after a batch of answers, the
 * Gateway is not notified until as many requests have arrived or a {@linkplain ShortTimers timer} has fired. Traffic
 * that does not come in bursts only gains latency from that, so gathering then backs off exponentially.
 *
 * <p>To the protocol, this is only a caller that asks later. {@link #holds} is thread-safe; the Gateway calls the rest.
 */
final class Gathering {
    /** Fewer answers are not worth waiting for. */
    static final int ANSWERS_MIN = 4;

    /** The Gateway reads no more at once, and they amortize a round. */
    static final int AWAITED_MAX = RequestInbox.READ_MAX;

    /** Requests came in a burst if they took at most this long, plus {@link #BURST_NANOS_EACH} for each. */
    static final long BURST_NANOS = 100_000;

    static final long BURST_NANOS_EACH = 5_000;

    /** The most batches of answers to ignore after a gathering without a burst. */
    static final int SKIPS_MAX = 63;

    private final AtomicInteger awaited = new AtomicInteger();
    private final Runnable notifyGateway;

    /** The timers of the gathering in progress, or null. */
    private @Nullable ShortTimers timers;

    private long beganAt;
    private int penalty;
    private int skips;

    Gathering(Runnable notifyGateway) {
        this.notifyGateway = notifyGateway;
    }

    /** Begins to gather, unless the Gateway runs outside an event loop, where no timer is short enough. */
    void answering(int callers) {
        EventLoop loop = callers < ANSWERS_MIN || timers != null ? null : EventLoop.current();
        if (loop == null) {
            return;
        }
        if (skips > 0) {
            skips--;
            return;
        }
        beganAt = System.nanoTime();
        timers = loop.timers();
        timers.start(notifyGateway);
        awaited.set(Math.min(callers, AWAITED_MAX));
    }

    /** Counts a request that is already in the inbox, and returns whether it waits for more. */
    boolean holds() {
        return awaited.get() > 0 && awaited.decrementAndGet() > 0;
    }

    /**
     * Ends the gathering if it is complete or overdue. Called before the inbox is read, so that no request stays
     * behind.
     */
    End end() {
        if (timers == null || (awaited.get() > 0 && System.nanoTime() - beganAt < ShortTimers.DELAY_NANOS)) {
            return End.NONE;
        }
        timers.cancel(notifyGateway);
        timers = null;
        return awaited.getAndSet(0) > 0 ? End.OVERDUE : End.COMPLETE;
    }

    enum End {
        NONE,
        COMPLETE,
        OVERDUE
    }

    /** Records for how long the gathering that has just ended held the first of its requests. */
    void held(int requests, long nanos) {
        if (nanos > BURST_NANOS + requests * BURST_NANOS_EACH) {
            penalty = Math.min(2 * penalty + 1, SKIPS_MAX);
            skips = penalty;
        } else {
            penalty /= 2;
        }
    }
}
