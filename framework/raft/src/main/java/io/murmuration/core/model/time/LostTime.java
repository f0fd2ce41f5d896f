package io.murmuration.core.model.time;

import java.time.Duration;

/**
 * Sums the time that was recently lost to delays, such as those of a node's timers while it is starved of CPU. A node
 * that is late itself cannot conclude from silence that another has failed, so it adds this to its timeouts.
 * Thread-safe.
 *
 * <p>Delays that overlap count once, so all timers of a node can report to one instance. The sum halves in every 2 s
 * without a delay. It therefore settles near 0.3 s if a tenth of the time is lost, and near 3 s if half of it is.
 */
public final class LostTime {
    private static final long HALF_LIFE = Duration.ofSeconds(2).toNanos();
    private static final long FORGOTTEN_AFTER = 10 * HALF_LIFE;
    private static final long SUM_MAX = Duration.ofSeconds(10).toNanos();

    /** One delay adds at most this plus the sum so far, because a single long pause does not predict another. */
    private static final long FIRST_DELAY_MAX = Duration.ofSeconds(1).toNanos();

    private static final long NORMAL_DELAY = Duration.ofMillis(50).toNanos();
    private static final int ALLOWANCE_TIMEOUTS_MAX = 20;

    private record Sum(long nanos, long at) {}

    private final long normalDelay;
    private volatile Sum sum = new Sum(0, 0);

    /** Ignores delays of up to 50 ms. */
    public LostTime() {
        this(0);
    }

    /** Also ignores delays of up to this many nanoseconds. */
    public LostTime(long normalDelay) {
        this.normalDelay = Math.max(NORMAL_DELAY, normalDelay);
    }

    /** Something that was due at one time of the monotonic clock has happened now. */
    public void record(long dueAt, long now) {
        if (Deadline.missed(dueAt, now, normalDelay)) {
            add(dueAt, now);
        }
    }

    private synchronized void add(long dueAt, long now) {
        long from = sum.nanos() > 0 && sum.at() - dueAt > 0 ? sum.at() : dueAt;
        if (now - from > 0) {
            long before = nanos(from);
            sum = new Sum(Math.min(SUM_MAX, before + Math.min(now - from, before + FIRST_DELAY_MAX)), now);
        }
    }

    /** {@return the sum} */
    public long nanos(long now) {
        Sum last = sum;
        long age = Math.max(0, now - last.at());
        if (last.nanos() == 0 || age >= FORGOTTEN_AFTER) {
            return 0;
        }
        // Linear within each half-life, because this runs for every message.
        long halved = last.nanos() >> (age / HALF_LIFE);
        return halved - (long) (halved * (age % HALF_LIFE / (2.0 * HALF_LIFE)));
    }

    /** {@return what to add to a timeout} That is nothing below half of it, and at most 20 times its length. */
    public long allowance(long timeout, long now) {
        long lost = nanos(now);
        return lost < timeout / 2 ? 0 : Math.min(lost, ALLOWANCE_TIMEOUTS_MAX * timeout);
    }
}
