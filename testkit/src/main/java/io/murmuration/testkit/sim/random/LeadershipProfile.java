package io.murmuration.testkit.sim.random;

import io.murmuration.core.election.ElectionSettings;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a run's leadership faults and settings: stalls, priorities, graceful shutdowns and lease reads. It uses its
 * own random stream. Half of all runs have none of these. Some have one such fault and no other of any kind, so that
 * the checker can set a deadline for a change of leader.
 */
final class LeadershipProfile {
    /** The faults that this class chooses from. */
    static final Set<Fault> KINDS = EnumSet.range(Fault.STALLED_DISK, Fault.RETIREMENT);

    private static final Set<Fault> EXCLUSIVE = EnumSet.of(
            Fault.STALLED_DISK, Fault.HUNG_FOLD, Fault.HUNG_LOG, Fault.GREY_PATH, Fault.STEADY_DISK, Fault.RETIREMENT);
    private static final double SOME = 0.5;
    private static final double ALONE = 0.3;
    private static final List<Double> DENSITIES = List.of(0.15, 0.3, 0.6);
    private static final double NAMED = 0.75;
    private static final int PRIORITY_MAX = 3;
    private static final double MILLION = 1e6;

    /** The faults chosen for this run. */
    final Set<Fault> faults = EnumSet.noneOf(Fault.class);
    /** The run's only kind of fault, apart from lease reads; null if there may be others. */
    final @Nullable Fault alone;
    /** The mean time between these faults. */
    final long interval;

    private final int[] priorities;

    LeadershipProfile(Set<Fault> allowed, int nodes, long timeout, SimRandom random) {
        // A caller that lists some of these faults, or only these, expects them to occur.
        boolean named = !allowed.containsAll(KINDS) || KINDS.containsAll(allowed);
        boolean some = random.chance(SOME) || named;
        boolean exclusive = random.chance(ALONE);
        double drawnDensity = random.pick(DENSITIES);
        double density = named ? NAMED : drawnDensity;
        for (Fault kind : KINDS) {
            boolean drawn = random.chance(density) && some;
            if (drawn && allowed.contains(kind)) {
                faults.add(kind);
            }
        }
        Set<Fault> candidates = EnumSet.copyOf(EXCLUSIVE);
        candidates.retainAll(faults);
        alone = exclusive && !candidates.isEmpty() ? candidates.iterator().next() : null;
        if (alone != null) {
            faults.retainAll(EnumSet.of(alone, Fault.LEASE_READS));
        }
        interval = random.between(2 * timeout, 8 * timeout);
        priorities = new int[nodes];
        for (int node = 0; node < nodes; node++) {
            priorities[node] = random.nextInt(PRIORITY_MAX);
        }
    }

    /** Returns the other faults that this run may have. */
    Set<Fault> others(Set<Fault> allowed) {
        return alone == null ? allowed : EnumSet.noneOf(Fault.class);
    }

    boolean has(Fault kind) {
        return faults.contains(kind);
    }

    int priority(SimNode node) {
        return has(Fault.PRIORITIES) ? priorities[node.number()] : 0;
    }

    /**
     * Returns the settings of a node's Election.
     *
     * @param driftPpm the maximum drift of its clock; the lease's drift bound is the tightest that covers it
     */
    ElectionSettings settings(SimNode node, Duration timeout, long driftPpm) {
        double drift = driftPpm / MILLION;
        int percent = Math.max(1, (int) Math.ceil(200 * drift / (1 + drift)));
        // Silent nodes are reported only in runs with several groups.
        return new ElectionSettings(
                timeout,
                priority(node),
                has(Fault.LEASE_READS) ? OptionalInt.of(percent) : OptionalInt.empty(),
                node.host().several());
    }
}
