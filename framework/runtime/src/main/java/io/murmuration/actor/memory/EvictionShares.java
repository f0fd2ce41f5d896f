package io.murmuration.actor.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Tells the replicas of a node how much they may keep of what they can evict. Once they hold half of a use's pool
 * together, each is given an equal share, times its weight while the pool is not full. Thread-safe.
 */
public final class EvictionShares {

    /** Returned by {@link Part#adjust} when the previous share still applies. */
    public static final long UNCHANGED = -1;

    private static final long ADJUST_INTERVAL_NANOS = 100_000_000;

    private final NodeMemory node;
    private final ScanBudget scans;
    private final LoggedFeedLimits feedLimits = new LoggedFeedLimits();
    private final LongSupplier clock;
    private final List<Part> parts = new CopyOnWriteArrayList<>();
    private volatile long sweptAt;

    public EvictionShares(NodeMemory node, LongSupplier clock) {
        this.node = node;
        this.scans = new ScanBudget(node.pool(MemoryUse.DATA).limit() / 4);
        this.clock = clock;
        this.sweptAt = clock.getAsLong() - ADJUST_INTERVAL_NANOS;
    }

    /** Creates a budget that limits only logs and watch histories. */
    public EvictionShares(long bytesMax, LongSupplier clock) {
        this(new NodeMemory(() -> Long.MAX_VALUE, bytesMax, true, Heap.UNLIMITED, clock), clock);
    }

    public NodeMemory node() {
        return node;
    }

    /** Adds a holder of memory. Any thread may call {@code wake}, which must make it call {@link Part#adjust}. */
    public Part join(MemoryUse use, Runnable wake) {
        return join(use, () -> 1, wake);
    }

    /** The same for a holder that may borrow. Any thread may ask for its weight. */
    public Part join(MemoryUse use, DoubleSupplier weight, Runnable wake) {
        Part part = new Part(node.pool(use), weight, wake);
        parts.add(part);
        return part;
    }

    public int replicas() {
        return node.pool(MemoryUse.WATCHES).accounts();
    }

    /** Whether the logs exceed their limit. */
    public boolean isFull() {
        return node.pool(MemoryUse.LOGS).isFull();
    }

    /** An idle replica receives no message, and so would keep what it took when its share was larger. */
    private void wakeIdleHolders(long now) {
        if (now - sweptAt >= ADJUST_INTERVAL_NANOS) {
            sweptAt = now;
            parts.forEach(Part::wakeIfShareShrank);
        }
    }

    /** What one actor holds for one use. Not thread-safe. */
    public final class Part {
        private final MemoryPool pool;
        private final MemoryPool.Account account;
        private final DoubleSupplier weight;
        private final Runnable wake;
        private volatile long share = Long.MAX_VALUE;
        private volatile boolean woken;
        private boolean wasFull;
        private long adjustedAt;

        private Part(MemoryPool pool, DoubleSupplier weight, Runnable wake) {
            this.weight = weight;
            this.pool = pool;
            this.account = pool.open();
            this.wake = wake;
        }

        /**
         * Reports what the owner holds now.
         *
         * @return its new share in bytes, {@link Long#MAX_VALUE} if only its own limits apply, or {@link #UNCHANGED}
         */
        public long adjust(long bytes) {
            count(bytes);
            boolean scarce = isScarce();
            boolean bounded = share != Long.MAX_VALUE;
            if (!scarce && !bounded && !woken) {
                return UNCHANGED;
            }
            long now = clock.getAsLong();
            boolean full = pool.isFull();
            if (bounded && !woken && (wasFull || !full) && now - adjustedAt < ADJUST_INTERVAL_NANOS) {
                return UNCHANGED;
            }
            adjustedAt = now;
            wasFull = full;
            share = scarce ? weightedShare() : Long.MAX_VALUE;
            woken = false;
            wakeIdleHolders(now);
            return share;
        }

        /** Reports what the owner holds after an eviction. */
        public void count(long bytes) {
            account.set(bytes);
        }

        /** The share that {@link #adjust} has returned last. */
        public long share() {
            return share;
        }

        private long weightedShare() {
            return pool.isFull() ? pool.share() : (long) (weight.getAsDouble() * pool.share());
        }

        private boolean isScarce() {
            return pool.held() > pool.limit() / 2;
        }

        private void wakeIfShareShrank() {
            long next = weightedShare();
            if (!woken && isScarce() && account.bytes() > next / 2 && next < share - share / 8) {
                woken = true;
                wake.run();
            }
        }

        public void leave() {
            parts.remove(this);
            account.set(0);
            account.close();
        }
    }

    public ScanBudget scans() {
        return scans;
    }

    public LoggedFeedLimits feedLimits() {
        return feedLimits;
    }
}
