package io.murmuration.actor.memory;

import io.murmuration.core.model.time.Deadline;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Counts what all groups of a node hold for one use. The holders enforce its limit. Thread-safe. */
public final class MemoryPool {

    private static final long REFUSAL_REPORTED_NANOS = 5_000_000_000L;

    private final MemoryUse use;
    private final LongSupplier limit;
    private final LongSupplier clock;
    private final AtomicLong held = new AtomicLong();
    private final AtomicLong overdrawn = new AtomicLong();
    private final AtomicInteger accounts = new AtomicInteger();
    private volatile long refusingUntil = Deadline.NEVER;

    MemoryPool(MemoryUse use, LongSupplier limit, LongSupplier clock) {
        this.use = use;
        this.limit = limit;
        this.clock = clock;
    }

    public long limit() {
        return limit.getAsLong();
    }

    public long held() {
        return held.get();
    }

    public boolean isFull() {
        return held() > limit();
    }

    public int accounts() {
        return accounts.get();
    }

    /** The limit, divided equally among the open accounts. */
    public long share() {
        return limit() / Math.max(1, accounts());
    }

    public Account open() {
        accounts.incrementAndGet();
        return new Account();
    }

    /** Admits an urgent item that an account does not. Such items may together take an eighth of the limit. */
    public boolean overdraw(long bytes) {
        if (overdrawn.addAndGet(bytes) <= limit() / 8) {
            return true;
        }
        repay(bytes);
        return false;
    }

    public void repay(long bytes) {
        overdrawn.addAndGet(-bytes);
    }

    /** Records a refusal for {@code explain}, and returns its cause as a sentence. */
    public String refuse() {
        refusingUntil = Deadline.after(clock.getAsLong(), REFUSAL_REPORTED_NANOS);
        return cause();
    }

    boolean hasRefusedRecently() {
        long until = refusingUntil;
        return until != Deadline.NEVER && !Deadline.due(until, clock.getAsLong());
    }

    /** It avoids {@link String#format}, because an overloaded node calls it for each request. */
    String cause() {
        return "The node's " + use.description + " take " + held() + " bytes, and their part of " + NodeMemory.KEY
                + " is " + limit() + ". "
                + (use == MemoryUse.DATA
                        ? "Delete some, raise the heap, or move entities to murmuration.entities.storage = disk."
                        : "Retry later, reduce the load, or raise the heap.");
    }

    /** What one group holds. */
    public final class Account {
        private final AtomicLong own = new AtomicLong();
        private final AtomicBoolean closed = new AtomicBoolean();

        public MemoryPool pool() {
            return MemoryPool.this;
        }

        public long bytes() {
            return own.get();
        }

        /**
         * Whether it may take more. A quarter of the pool is reserved in equal parts, so that a group that is stuck
         * cannot starve the others. A group's only item may have any size while the pool is not full.
         */
        public boolean admits(long bytes) {
            return held() + bytes <= limit() / 4 * 3 || bytes() + bytes <= share() / 4 || (bytes() == 0 && !isFull());
        }

        /** A negative number releases bytes, also after {@link #close}. */
        public void add(long bytes) {
            own.addAndGet(bytes);
            held.addAndGet(bytes);
        }

        public void set(long bytes) {
            if (bytes != bytes()) {
                held.addAndGet(bytes - own.getAndSet(bytes));
            }
        }

        /** Gives up its share. Its bytes count until they are released. */
        public void close() {
            if (closed.compareAndSet(false, true)) {
                accounts.decrementAndGet();
            }
        }
    }
}
