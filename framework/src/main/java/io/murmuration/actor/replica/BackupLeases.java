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

    private final Scheduler scheduler;
    private final Executor threads;
    private final ArrayDeque<Runnable> leased = new ArrayDeque<>();

    BackupLeases(Scheduler scheduler, Executor threads) {
        this.scheduler = scheduler;
        this.threads = threads;
    }

    /** Runs {@code release} when the lease ends, possibly twice. */
    void add(Runnable release) {
        leased.add(release);
        if (leased.size() > LEASES_MAX) {
            threads.execute(leased.remove());
        }
        scheduler.scheduleOnce(LEASE, release, ExecutionContext.fromExecutor(threads));
    }
}
