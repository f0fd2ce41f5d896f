package io.murmuration.actor.replica;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.Scheduler;
import scala.concurrent.ExecutionContext;

/**
 * Bounds how many backups of a replica keep their entities on the disk, and for how long, because a caller never closes
 * a backup. One that is being read stays readable to its end. Not thread-safe.
 */
final class BackupLeases {
    private static final int LEASES_MAX = 4;
    private static final Duration LEASE = Duration.ofMinutes(5);

    /** Leaves a caller the time to begin reading. */
    private static final Duration LEASE_IN_PURGE = Duration.ofSeconds(5);

    private final Scheduler scheduler;
    private final Executor threads;
    private final ArrayDeque<Lease> leased = new ArrayDeque<>();

    private record Lease(long index, long beganNanos, Runnable release) {}

    BackupLeases(Scheduler scheduler, Executor threads) {
        this.scheduler = scheduler;
        this.threads = threads;
    }

    /** Runs {@code release} when the lease ends, possibly twice. */
    void add(long index, Runnable release) {
        leased.add(new Lease(index, System.nanoTime(), release));
        if (leased.size() > LEASES_MAX) {
            threads.execute(leased.remove().release());
        }
        scheduler.scheduleOnce(LEASE, release, ExecutionContext.fromExecutor(threads));
    }

    /** Ends the leases of earlier snapshots ahead of time, for a purge. */
    void endBelow(long index) {
        while (!leased.isEmpty()
                && leased.element().index() < index
                && System.nanoTime() - leased.element().beganNanos() > LEASE_IN_PURGE.toNanos()) {
            threads.execute(leased.remove().release());
        }
    }
}
