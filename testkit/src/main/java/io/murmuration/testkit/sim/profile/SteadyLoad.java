package io.murmuration.testkit.sim.profile;

import io.murmuration.testkit.sim.Fault;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The load and the capacity in a run that checks availability. Healthy links and folds keep up with the callers, but so
 * narrowly that a replica needs several election timeouts to catch up. Times are in nanoseconds.
 *
 * @param kind {@link Fault#LASTING_FAULTS} or {@link Fault#PLANNED_WORK}
 * @param variants the other kinds that the run may have, none of which is a fault
 * @param pace the mean time between two calls
 * @param foldNanos the time to apply a caller's command
 * @param snapshotNanos the longest time to encode, save, read or decode a snapshot
 * @param weight the bytes of a command
 * @param snapshotEvery the commands between two snapshots
 * @param bytesPerTimeout what a healthy link carries in an election timeout
 */
public record SteadyLoad(
        Fault kind,
        Set<Fault> variants,
        long pace,
        long foldNanos,
        long snapshotNanos,
        int weight,
        int snapshotEvery,
        long bytesPerTimeout) {
    private static final List<Fault> KINDS = List.of(Fault.LASTING_FAULTS, Fault.PLANNED_WORK);
    private static final Set<Fault> VARIANTS =
            EnumSet.of(Fault.PRIORITIES, Fault.LEASE_READS, Fault.DISTANCE, Fault.HINT, Fault.UPGRADE);

    /** The share of runs, unless no other faults are allowed. */
    private static final double SHARE = 0.2;

    private static final int COMMANDS_IN_HEAP = 100;

    /** Returns the load of a seed, or null if its run has random faults instead. */
    public static @Nullable SteadyLoad draw(Set<Fault> allowed, int nodes, long timeout, long seed) {
        SimRandom random = SimRandom.named(seed, "steady load");
        List<Fault> kinds = KINDS.stream().filter(allowed::contains).toList();
        boolean only = allowed.stream().allMatch(fault -> KINDS.contains(fault) || VARIANTS.contains(fault));
        if (kinds.isEmpty() || nodes < 3 || !random.chance(only ? 1 : SHARE)) {
            return null;
        }
        Fault kind = random.pick(kinds);
        Set<Fault> variants = EnumSet.copyOf(VARIANTS);
        variants.removeIf(fault -> !random.chance(0.6) || !allowed.contains(fault));
        if (kind == Fault.LASTING_FAULTS) {
            variants.remove(Fault.UPGRADE);
        }
        long pace = timeout / random.between(8, 30);
        int weight = random.nextInt(4_000, random.chance(0.15) ? 120_000 : 40_000);
        return new SteadyLoad(
                kind,
                variants,
                pace,
                pace * random.pick(List.of(1, 20, 60)) / 100,
                random.nextLong(timeout),
                weight,
                random.pick(List.of(50, 200, 100_000, 100_000)),
                Math.max(200_000, 3L * weight * (timeout / pace) / 2) * random.pick(List.of(1, 1, 4)));
    }

    /** The heap holds only a part of the log. */
    NodeLimits limits() {
        NodeLimits wide = NodeLimits.WIDE;
        long bytes = (long) snapshotEvery * weight;
        return new NodeLimits(
                wide.gatewayBytesMax(),
                (long) COMMANDS_IN_HEAP * weight,
                bytes,
                wide.chunkBytes(),
                wide.machine().withSnapshotBytes(bytes));
    }
}
