package io.murmuration.actor.wait;

import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.FairShare;
import io.murmuration.machine.internal.PartitionUsage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;

/**
 * The limits that the waiters of all groups on a node share: their number and their processor time. A group pays after
 * it has worked, and gets the next free turn, so groups are served in order. Thread-safe.
 */
public final class WaitBudget {
    /** After an idle period, waiters may use their share of this much time at once. */
    private static final long BURST_NANOS = 100_000_000;

    private final int waitersMax;
    private final long bytesMax;
    private final int cpuPercent;
    private final AtomicInteger waiters;

    /** Its requests end a waiter of any group, and may be run on any thread. */
    final PartitionUsage<Runnable> places = new PartitionUsage<>();

    final PartitionUsage<Runnable> bytes = new PartitionUsage<>();

    // Guarded by this.
    private long paidUntil = Deadline.NEVER;

    /**
     * Creates the budget.
     *
     * @param bytesMax the limit of each group
     * @param cpuPercent the share of one core
     * @param waiters counts the node's waiters
     * @throws IllegalArgumentException if a limit is out of range
     */
    public WaitBudget(int waitersMax, long bytesMax, int cpuPercent, AtomicInteger waiters) {
        require(waitersMax >= 0, "max is " + waitersMax + "; it must be 0 or more.");
        require(bytesMax > 0, "bytes-max is " + bytesMax + "; it must be positive.");
        require(cpuPercent >= 1 && cpuPercent <= 6_400, "cpu-percent is " + cpuPercent + "; it must be 1 to 6400.");
        this.waitersMax = waitersMax;
        this.bytesMax = bytesMax;
        this.cpuPercent = cpuPercent;
        this.waiters = waiters;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException("murmuration.waiters." + otherwise);
        }
    }

    int waitersMax() {
        return waitersMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Admits a waiter of a group that has {@code own} already, on a node with this many groups. */
    boolean admit(int own, int groups) {
        IntPredicate fits = count -> FairShare.admits(waitersMax, waitersMax - count - 1, own, groups, groups - 1);
        return fits.test(waiters.getAndUpdate(count -> fits.test(count) ? count + 1 : count));
    }

    /** Takes the place of an evicted waiter, whose group is about to release it. */
    void replace() {
        waiters.incrementAndGet();
    }

    void release() {
        waiters.decrementAndGet();
    }

    /** Returns when the group that has used this much time may continue. */
    synchronized long charge(long costNanos, long pauseMaxNanos, long now) {
        long earliest = now - BURST_NANOS;
        long from = paidUntil != Deadline.NEVER && paidUntil - earliest > 0 ? paidUntil : earliest;
        paidUntil = from + Math.min(costNanos * 100 / cpuPercent, pauseMaxNanos);
        return paidUntil;
    }
}
