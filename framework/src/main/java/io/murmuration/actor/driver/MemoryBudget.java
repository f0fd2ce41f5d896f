package io.murmuration.actor.driver;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Bounds the memory of all groups of a node, whose own limits assume few groups. Once they hold half of the budget
 * together, each is given an equal share. Thread-safe.
 */
public final class MemoryBudget {
    /** Returned by {@link Part#adjust} when the previous share still applies. */
    static final long UNCHANGED = -1;

    private static final long ADJUST_INTERVAL_NANOS = 100_000_000;

    private final long bytesMax;

    /** Smaller changes of a part are not counted, so that parts rarely write to shared memory. */
    private final long stepBytes;

    private final LongSupplier clock;
    private final AtomicLong held = new AtomicLong();
    private final AtomicInteger parts = new AtomicInteger();

    public MemoryBudget(long bytesMax, LongSupplier clock) {
        this.bytesMax = bytesMax;
        this.stepBytes = Math.min(64 << 10, bytesMax / 16);
        this.clock = clock;
    }

    /** Adds a holder of memory. */
    public Part join() {
        parts.incrementAndGet();
        return new Part();
    }

    int parts() {
        return parts.get();
    }

    boolean isFull() {
        return held.get() > bytesMax;
    }

    /** What one actor holds. Not thread-safe. */
    public final class Part {
        private long counted;
        private boolean bounded;
        private long adjustedAt = clock.getAsLong() - ADJUST_INTERVAL_NANOS;

        /**
         * Reports what the owner holds now.
         *
         * @return its new share in bytes, {@link Long#MAX_VALUE} if only its own limits apply, or {@link #UNCHANGED}
         */
        public long adjust(long bytes) {
            if (Math.abs(bytes - counted) >= stepBytes) {
                held.addAndGet(bytes - counted);
                counted = bytes;
            }
            boolean scarce = held.get() > bytesMax / 2;
            if (!scarce && !bounded) {
                return UNCHANGED;
            }
            long now = clock.getAsLong();
            if (now - adjustedAt < ADJUST_INTERVAL_NANOS) {
                return UNCHANGED;
            }
            adjustedAt = now;
            bounded = scarce;
            return scarce ? bytesMax / parts.get() : Long.MAX_VALUE;
        }

        void leave() {
            held.addAndGet(-counted);
            parts.decrementAndGet();
        }
    }
}
