package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * What all groups of a node keep in memory. Each keeps to its own bounds, which are made for few groups; where all of
 * them together take half of what they may, each gives back what exceeds half of its share. Thread-safe.
 */
public final class NodeMemoryBudget implements Extension {
    public static final String KEY = "murmuration.all-groups-bytes-max";

    /** The answer of {@link Part#adjust} while all may stay as it is. */
    static final long AS_IT_IS = -1;

    private static final long LEAST = 1 << 20;
    private static final int PART_OF_HEAP = 4;

    private final long bytesMax;
    private final LongSupplier clock;
    private final AtomicLong held = new AtomicLong();
    private final AtomicInteger parts = new AtomicInteger();

    NodeMemoryBudget(long bytesMax, LongSupplier clock) {
        this.bytesMax = bytesMax;
        this.clock = clock;
    }

    /** The node's. */
    public static NodeMemoryBudget of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    private static NodeMemoryBudget from(Config config) {
        long bytes = config.getBytes(KEY);
        if (bytes != 0 && bytes < LEAST) {
            throw new IllegalArgumentException(
                    KEY + " is " + bytes + "; it must be at least 1 MiB, or 0 for a quarter of the heap.");
        }
        long most = bytes == 0 ? Runtime.getRuntime().maxMemory() / PART_OF_HEAP : bytes;
        return new NodeMemoryBudget(most, System::nanoTime);
    }

    /** Somebody more keeps something. */
    public Part join() {
        parts.incrementAndGet();
        return new Part();
    }

    /** Whether all together have taken what they may. */
    boolean isFull() {
        return held.get() > bytesMax;
    }

    /** What one actor keeps; for its thread alone. */
    public final class Part {
        /** Others are told of no less. */
        private static final long STEP = 64 << 10;

        private static final long EACH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

        private long told;
        private boolean bounded;
        private long adjustedAt = clock.getAsLong() - EACH_NANOS;

        /**
         * Called whenever something has changed.
         *
         * @param bytes what the owner keeps
         * @return what it should keep at most from now on, {@link Long#MAX_VALUE} for as much as its own bounds allow;
         *     {@link #AS_IT_IS} if nothing changes
         */
        public long adjust(long bytes) {
            if (Math.abs(bytes - told) >= STEP) {
                held.addAndGet(bytes - told);
                told = bytes;
            }
            boolean scarce = held.get() > bytesMax / 2;
            if (!scarce && !bounded) {
                return AS_IT_IS;
            }
            long now = clock.getAsLong();
            if (now - adjustedAt < EACH_NANOS) {
                return AS_IT_IS;
            }
            adjustedAt = now;
            bounded = scarce;
            return scarce ? bytesMax / parts.get() : Long.MAX_VALUE;
        }

        /** The owner keeps nothing any more. */
        void leave() {
            held.addAndGet(-told);
            parts.decrementAndGet();
        }
    }

    private static final class Id extends ExtensionId<NodeMemoryBudget> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeMemoryBudget createExtension(ActorSystem<?> system) {
            return from(system.settings().config());
        }
    }
}
