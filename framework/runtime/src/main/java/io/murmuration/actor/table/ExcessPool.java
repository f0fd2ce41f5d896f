package io.murmuration.actor.table;

import io.murmuration.core.model.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits the bytes by which the replicas of a node together exceed their shares. While it is full, replicas wait in
 * order of arrival. A replica counts for half of it at most, so one that hangs does not stop the others. If several
 * hang, one after the other ceases to count. Thread-safe.
 */
final class ExcessPool {
    /** How long the waiting replicas may make no progress before the oldest claim expires. */
    static final long TIMEOUT_NANOS = 2_000_000_000L;

    private final long claimMax;
    private final LongSupplier expectedBytes;
    private final Queue<Claim> waiting = new ArrayDeque<>();

    /** The claims that count, in the order of their last change. */
    private final Set<Claim> holders = new LinkedHashSet<>();

    private long claimed;
    private long overdueAt = Deadline.NEVER;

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

        /** Returns when to call it again, or {@link Deadline#NEVER} if this replica does not wait. */
        long expireOthers(long now) {
            if (!waits) {
                return Deadline.NEVER;
            }
            update(() -> {
                if (Deadline.due(overdueAt, now)) {
                    overdueAt = Deadline.NEVER;
                    holders.iterator().next().uncount();
                }
            });
            synchronized (ExcessPool.this) {
                if (waits && overdueAt == Deadline.NEVER) {
                    overdueAt = Deadline.after(now, TIMEOUT_NANOS);
                }
                return waits ? overdueAt : Deadline.NEVER;
            }
        }

        void exceeds(long bytes) {
            if (bytes != excess) {
                change(() -> excess = bytes);
            }
        }

        void close() {
            change(() -> {
                closed = true;
                waits = false;
                waiting.remove(this);
            });
        }

        private long bytes() {
            return closed ? 0 : Math.min(claimMax, Math.max(excess, reserved));
        }

        private void uncount() {
            if (holders.remove(this)) {
                claimed -= bytes();
            }
        }

        private void recount(Runnable update) {
            uncount();
            update.run();
            if (bytes() > 0) {
                holders.add(this);
                claimed += bytes();
            }
        }

        private void change(Runnable change) {
            update(() -> recount(change));
        }
    }

    /** Makes a change under the lock, and then wakes the replicas for which there is room. */
    private void update(Runnable change) {
        List<Claim> admitted = new ArrayList<>(0);
        synchronized (this) {
            change.run();
            while (claimed < 2 * claimMax && !waiting.isEmpty()) {
                Claim next = waiting.remove();
                next.waits = false;
                next.recount(() -> next.reserved = Math.max(1, expectedBytes.getAsLong()));
                admitted.add(next);
            }
            full = claimed >= 2 * claimMax;
            if (!admitted.isEmpty() || waiting.isEmpty()) {
                overdueAt = Deadline.NEVER;
            }
        }
        admitted.forEach(each -> each.wake.run());
    }
}
