package io.murmuration.core.election;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * The group settings that {@link Election} uses.
 *
 * @param timeout T: election timeouts are chosen randomly from [T, 2 T)
 * @param priority of two healthy voters, the one with the higher priority should lead; it never affects voting
 * @param leaseDriftPercent the maximum clock drift between two nodes during T, in percent; empty disables lease reads
 * @param mayQuiesce whether an idle group may become quiescent, which requires the shell to report silent nodes
 */
public record ElectionSettings(Duration timeout, int priority, OptionalInt leaseDriftPercent, boolean mayQuiesce) {
    /**
     * Settings for a group that never becomes quiescent.
     *
     * @param timeout T
     * @param priority of two healthy voters, the one with the higher priority should lead
     * @param leaseDriftPercent the maximum clock drift, in percent; empty disables lease reads
     */
    public ElectionSettings(Duration timeout, int priority, OptionalInt leaseDriftPercent) {
        this(timeout, priority, leaseDriftPercent, false);
    }

    /**
     * No priority and no leases.
     *
     * @param timeout T
     */
    public static ElectionSettings of(Duration timeout) {
        return new ElectionSettings(timeout, 0, OptionalInt.empty());
    }

    /** Whether leaders serve reads under a lease, which is safe only if no node votes for T after hearing a leader. */
    boolean leases() {
        return leaseDriftPercent.isPresent();
    }

    /** How long a lease lasts from the sending of its round, in nanoseconds; 0 for no leases. */
    long leaseNanos() {
        return leaseDriftPercent.isEmpty() ? 0 : timeout.toNanos() / 100 * (100 - leaseDriftPercent.getAsInt());
    }
}
