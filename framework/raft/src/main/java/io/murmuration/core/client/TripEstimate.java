package io.murmuration.core.client;

import io.murmuration.core.model.flow.RoundTrips;

/**
 * Estimates how long one group takes to answer a batch, and whether distance is the reason. Unlike {@link RoundTrips},
 * it keeps the shortest trip while load can explain the longer ones: steady {@link BatchRounds} all take equally long,
 * and would otherwise look like distance. Not thread-safe.
 */
final class TripEstimate {
    /** Within a region, two round trips and an fsync take less. */
    static final long DISTANT_NANOS = 5_000_000;

    /** How much of a trip each command that the node has in flight can explain. */
    static final long COMMAND_NANOS = 250_000;

    /** No load explains a whole period of longer trips, because distance too keeps many commands in flight. */
    static final long EXPLAINED_NANOS_MAX = 15_000_000;

    /** The first trips include class loading and connecting, so each replaces the one before. */
    private static final int COLD_TRIPS = 3;

    /** The shortest trip is revised this often, because leaders and quorums move. */
    static final long PERIOD_NANOS = 10_000_000_000L;

    private long usual = -1;
    private long shortest = Long.MAX_VALUE;
    private long leastUnexplained = Long.MAX_VALUE;
    private long periodFrom;
    private int trips;

    void add(long tripNanos, int commandsOfNode, long now) {
        if (trips < COLD_TRIPS) {
            trips++;
            usual = tripNanos;
            periodFrom = now;
        }
        usual += (tripNanos - usual) / 8;
        shortest = Math.min(shortest, tripNanos);
        boolean explained = tripNanos <= Math.min(commandsOfNode * COMMAND_NANOS, EXPLAINED_NANOS_MAX);
        leastUnexplained = Math.min(leastUnexplained, explained ? 0 : tripNanos);
        if (now - periodFrom >= PERIOD_NANOS) {
            shortest = Math.max(shortest, leastUnexplained);
            leastUnexplained = Long.MAX_VALUE;
            periodFrom = now;
        }
    }

    long usualNanos() {
        return usual;
    }

    /** Whether the group has answered, and is close or spends most of a trip in queues. */
    boolean isNear() {
        return usual >= 0 && (shortest < DISTANT_NANOS || usual > 2 * shortest);
    }
}
