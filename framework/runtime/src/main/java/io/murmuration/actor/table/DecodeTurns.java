package io.murmuration.actor.table;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many threads of a node use large entities at once. A turn covers one fold or query, and is sized by the
 * largest recent row. Small rows need none. Thread-safe.
 */
final class DecodeTurns {
    /** A fold holds its entity as stored, decoded, changed, encoded and verified, besides the codec's buffers. */
    private static final int COPIES = 8;

    private static final int PERMITS = 64;

    /** Each smaller row lowers the expected size by this fraction. */
    private static final int DECAY = 256;

    private static final long UNKNOWN = Integer.MAX_VALUE;

    private final long rowBytesPerPermit;
    private final Duration timeout;
    private final ReentrantLock line = new ReentrantLock(true);

    /** Guarded by {@link #line}. */
    private Semaphore free = new Semaphore(PERMITS);

    private final AtomicLong expected = new AtomicLong(UNKNOWN);

    record Turn(Semaphore source, int permits) {
        void end() {
            source.release(permits);
        }
    }

    /** Turns that outlast {@code timeout} no longer count, so that a fold that hangs does not stop other groups. */
    DecodeTurns(long bytes, Duration timeout) {
        this.rowBytesPerPermit = Math.max(1, bytes / (COPIES * PERMITS));
        this.timeout = timeout;
    }

    /** The size that the next row may have. Until the node has used one, that is any. */
    long expectedBytes() {
        return expected.get();
    }

    void used(int rowBytes) {
        if (rowBytes > 0 && Math.max(rowBytes, expected.get()) >= rowBytesPerPermit) {
            expected.updateAndGet(last -> last == UNKNOWN ? rowBytes : Math.max(rowBytes, last - last / DECAY - 1));
        }
    }

    int permitsFor(long rowBytes) {
        return (int) Math.min(PERMITS, rowBytes / rowBytesPerPermit);
    }

    /** Blocks in order of arrival. Returns null if no turn is needed, or the thread is interrupted. */
    @Nullable
    Turn await() {
        if (permitsFor(expected.get()) == 0) {
            return null;
        }
        line.lock();
        try {
            int permits = permitsFor(expected.get());
            if (!free.tryAcquire(permits, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                free = new Semaphore(PERMITS - permits);
            }
            return new Turn(free, permits);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return null;
        } finally {
            line.unlock();
        }
    }
}
