package io.murmuration.core.model.time;

/** A pause that doubles each time that it is needed again soon after its end. Not thread-safe. */
public final class Backoff {
    /** A pause is forgotten once it has been over for this many times its length. */
    private static final int REMEMBERED = 4;

    private final int doublingsMax;
    private long span;
    private long until;

    public Backoff(int doublingsMax) {
        this.doublingsMax = doublingsMax;
    }

    /** Begins the next pause, given the length of a first one. */
    public void begin(long firstNanos, long now) {
        boolean recurs = span > 0 && now - until < REMEMBERED * span;
        span = recurs ? Math.min(2 * span, firstNanos << doublingsMax) : firstNanos;
        restart(now);
    }

    /** Counts the latest pause from now on. */
    public void restart(long now) {
        until = now + span;
    }

    public long remaining(long now) {
        return span == 0 ? 0 : Math.max(0, until - now);
    }

    public boolean lasts(long now) {
        return remaining(now) > 0;
    }
}
