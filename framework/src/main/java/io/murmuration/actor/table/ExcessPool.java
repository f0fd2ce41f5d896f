package io.murmuration.actor.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Limits the bytes by which the replicas of a node together exceed their shares. While it is full, replicas wait in
 * order of arrival. A replica counts for half of it at most, so one that hangs does not stop the others. Thread-safe.
 */
final class ExcessPool {
    private final long claimMax;
    private final LongSupplier expectedBytes;
    private final Queue<Claim> waiting = new ArrayDeque<>();
    private long claimed;

    /** True whenever a replica waits. */
    private volatile boolean full;

    /** {@code expectedBytes} are reserved for a replica that is woken. */
    ExcessPool(long bytes, LongSupplier expectedBytes) {
        this.claimMax = Math.max(1, bytes / 2);
        this.expectedBytes = expectedBytes;
    }

    /** One replica's part. It takes no lock while the replica stays within its share and the pool has room. */
    final class Claim {
        private final Runnable wake;
        private volatile long excess;
        private volatile long reserved;
        private volatile boolean waits;
        private boolean closed;

        /** Whether the reservation was made before the current message. Only the Machine's thread uses it. */
        private boolean woken;

        Claim(Runnable wake) {
            this.wake = wake;
        }

        void begin() {
            woken = reserved > 0;
        }

        void end() {
            if (woken) {
                change(() -> reserved = 0);
            }
        }

        boolean admits() {
            if (!full) {
                return true;
            }
            synchronized (ExcessPool.this) {
                if (!full || reserved > 0) {
                    return true;
                }
                if (!waits && !closed) {
                    waits = true;
                    waiting.add(this);
                }
                return false;
            }
        }

        boolean waits() {
            return waits;
        }

        void exceeds(long bytes) {
            if (bytes != excess) {
                change(() -> excess = bytes);
            }
        }

        void close() {
            change(() -> {
                closed = true;
                waiting.remove(this);
            });
        }

        private long bytes() {
            return closed ? 0 : Math.min(claimMax, Math.max(excess, reserved));
        }

        private void recount(Runnable update) {
            claimed -= bytes();
            update.run();
            claimed += bytes();
        }

        private void change(Runnable update) {
            List<Claim> admitted = new ArrayList<>(0);
            synchronized (ExcessPool.this) {
                recount(update);
                while (claimed < 2 * claimMax && !waiting.isEmpty()) {
                    Claim next = waiting.remove();
                    next.waits = false;
                    next.recount(() -> next.reserved = Math.max(1, expectedBytes.getAsLong()));
                    admitted.add(next);
                }
                full = claimed >= 2 * claimMax;
            }
            admitted.forEach(each -> each.wake.run());
        }
    }
}
