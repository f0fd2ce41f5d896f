package io.murmuration.actor;

import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.dispatch.ShortTimers;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a burst of requests in one batch. Callers that are answered together tend to ask again together, and the first
 * of them would otherwise take a whole round alone while the rest wait for the next. So after a batch of answers, the
 * Gateway is not notified until as many requests have arrived, or they stop arriving. Traffic that does not come in
 * bursts only gains latency from that, so gathering then backs off exponentially.
 *
 * <p>A slow machine or a cold JVM stretches bursts and rounds alike, so the limits grow with the last round.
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

    /** A longer round counts as this long. A gathering lasts up to one round, and half a round is still a burst. */
    static final long ROUND_NANOS_MAX = 20_000_000;

    /** The most batches of answers to ignore after a gathering without a burst. */
    static final int SKIPS_MAX = 63;

    private final AtomicInteger awaited = new AtomicInteger();
    private final Runnable notifyGateway;
    private final Runnable timer = this::onTimer;
    private final LongSupplier clock;

    /** When the latest request was made, and the first one of the gathering. */
    private volatile long askedAt;

    private volatile long firstAskedAt;

    /** The timers of the gathering in progress, or null. */
    private volatile @Nullable ShortTimers timers;

    // Volatile, because the timer can run on another thread than the Gateway after a stall.
    private volatile long beganAt;
    private volatile int expected;
    private volatile long roundNanos;
    private volatile boolean expired;
    private int penalty;
    private int skips;

    Gathering(Runnable notifyGateway, LongSupplier clock) {
        this.clock = clock;
        this.askedAt = clock.getAsLong();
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
        beganAt = clock.getAsLong();
        roundNanos = Math.min(beganAt - askedAt, ROUND_NANOS_MAX);
        expired = false;
        timers = loop.timers();
        loop.timers().start(timer);
        expected = Math.min(callers, AWAITED_MAX);
        awaited.set(expected);
    }

    private void onTimer() {
        ShortTimers running = timers;
        if (running != null && !isOverdue()) {
            running.start(timer);
            return;
        }
        // A request may still arrive before the Gateway reads, and no timer would end the gathering after that.
        expired = true;
        notifyGateway.run();
    }

    /** Waiting for the first request delays no caller, so only a gap after it ends the gathering early. */
    private boolean isOverdue() {
        long now = clock.getAsLong();

        return now - beganAt >= Math.max(ShortTimers.DELAY_NANOS, roundNanos)
                || (awaited.get() < expected && now - askedAt >= ShortTimers.DELAY_NANOS);
    }

    /** Counts a request that is already in the inbox, and returns whether it waits for more. */
    boolean holds(long requestedAt) {
        askedAt = requestedAt;
        if (awaited.get() == expected) {
            firstAskedAt = requestedAt;
        }
        return awaited.get() > 0 && awaited.decrementAndGet() > 0;
    }

    /**
     * Ends the gathering if it is complete or overdue. Called before the inbox is read, so that no request stays
     * behind.
     */
    void end() {
        if (timers == null || (awaited.get() > 0 && !expired && !isOverdue())) {
            return;
        }
        timers.cancel(timer);
        timers = null;
        int missing = Math.max(0, awaited.getAndSet(0));
        int requests = expected - missing;
        if (requests == 0) {
            return;
        }
        long heldNanos = (missing == 0 ? askedAt : clock.getAsLong()) - firstAskedAt;
        if (heldNanos > Math.max(BURST_NANOS + requests * BURST_NANOS_EACH, roundNanos / 2)) {
            penalty = Math.min(2 * penalty + 1, SKIPS_MAX);
            skips = penalty;
        } else {
            penalty /= 2;
        }
    }
}
