package io.murmuration.actor.disk;

import io.murmuration.actor.memory.RecentWrites;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Bounds the size of all logs in a node's journal. Each log is entitled to an equal share, and may also use what the
 * others leave. Entries that a snapshot includes give way to those that another log cannot drop, so what one group
 * retains for a slow member or an archiver never makes another refuse commands. Thread-safe.
 */
public final class LogDiskBudget {
    /** A log with less could not accept a few large commands. */
    public static final long SHARE_BYTES_MIN = 1 << 20;

    private static final long STEP_BYTES = 64 << 10;
    private static final long RECENT_BYTES = 64 << 20;
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final RecentWrites writes = new RecentWrites(RECENT_BYTES);
    private final LongSupplier bytesMax;
    private final AtomicLong held = new AtomicLong();
    private final AtomicLong required = new AtomicLong();
    private final AtomicInteger parts = new AtomicInteger();

    public LogDiskBudget(long bytesMax) {
        this(() -> bytesMax);
    }

    public LogDiskBudget(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    public Part join(long now) {
        parts.incrementAndGet();
        return new Part(now);
    }

    /** What one log retains. Not thread-safe. */
    public final class Part {
        private final RecentWrites.Writer writer = writes.new Writer();
        private boolean started;
        private long counted;
        private long countedRequired;
        private long dueAt;

        private Part(long now) {
            dueAt = now;
        }

        /**
         * Reports the log's size, and the part of it that no snapshot includes. Returns whether it should be told its
         * limits again.
         */
        public boolean adjust(long bytes, long requiredBytes, long now) {
            long change = Math.max(Math.abs(bytes - counted), Math.abs(requiredBytes - countedRequired));
            if (change < Math.min(STEP_BYTES, bytesMax.getAsLong() / 16) && now - dueAt < 0) {
                return false;
            }
            // The first report is of the recovered log.
            writer.wrote(started ? Math.max(0, bytes - counted) : 0);
            started = true;
            held.addAndGet(bytes - counted);
            counted = bytes;
            required.addAndGet(requiredBytes - countedRequired);
            countedRequired = requiredBytes;
            dueAt = now + INTERVAL_NANOS;
            return true;
        }

        /** What compaction aims at. The weighted share applies only once the logs hold half of the budget. */
        public long routineShare() {
            return held.get() > bytesMax.getAsLong() / 2
                    ? Math.min(limit(), (long) (weight() * equalShare()))
                    : limit();
        }

        /**
         * How many equal shares the log may routinely use: half of all if it alone is written. The weights average at
         * most 1.5, and logs aim at half of their shares. Any thread may call this.
         */
        public double weight() {
            return Math.max(1, parts.get() * writer.fraction() / 2);
        }

        public long equalShare() {
            return Math.max(Math.min(SHARE_BYTES_MIN, bytesMax.getAsLong()), bytesMax.getAsLong() / parts.get());
        }

        public int logs() {
            return parts.get();
        }

        /** The limit of the entries that no snapshot includes. */
        public long limit() {
            return Math.max(equalShare(), bytesMax.getAsLong() - (required.get() - countedRequired));
        }

        /** The limit of the entries that are retained for others. */
        public long retentionLimit() {
            return Math.max(equalShare(), bytesMax.getAsLong() - (held.get() - counted));
        }

        public void leave() {
            held.addAndGet(-counted);
            required.addAndGet(-countedRequired);
            parts.decrementAndGet();
        }
    }
}
