package io.murmuration.sharding.plan;

import java.util.List;
import java.util.function.IntPredicate;

/** A zone, and what an even spread allows it to hold. */
final class Zone {
    /** The number of its nodes that are up. */
    int nodes;

    /** The fewest and the most replicas of one shard that it holds in an even spread. */
    int fewest;

    int most;

    /** Each of its nodes holds between these numbers of replicas once they are balanced. */
    int shareLow;

    int shareHigh;

    /** Whether it holds more than {@link #fewest} replicas of a movable shard. */
    boolean canGive;

    /** The number of its replicas that belong to movable shards of which it holds the {@link #most}. */
    int replicasAtLimit;

    /** Sets the bounds of all zones, for {@code replicas} replicas per shard, which is at most the number of nodes. */
    static void setBounds(List<Zone> zones, int shards, int replicas) {
        int most = first(
                replicas,
                limit -> zones.stream().mapToInt(z -> Math.min(z.nodes, limit)).sum() >= replicas);
        boolean full = zones.stream().mapToInt(z -> Math.min(z.nodes, most)).sum() == replicas;
        for (Zone zone : zones) {
            zone.most = Math.min(zone.nodes, most);
            zone.fewest = full ? zone.most : Math.min(zone.nodes, most - 1);
        }
        // All nodes fill to a common level, except in the zones that reach one of their bounds.
        long total = (long) shards * replicas;
        int high = first(shards, level -> held(zones, shards, level) >= total);
        int low = held(zones, shards, high) == total ? high : high - 1;
        for (Zone zone : zones) {
            if (zone.nodes > 0) {
                zone.shareLow = (int) (zone.held(shards, low) / zone.nodes);
                zone.shareHigh = (int) ((zone.held(shards, high) + zone.nodes - 1) / zone.nodes);
            }
        }
    }

    private static long held(List<Zone> zones, int shards, int level) {
        return zones.stream().mapToLong(zone -> zone.held(shards, level)).sum();
    }

    private long held(long shards, long level) {
        return Math.max(shards * fewest, Math.min(shards * most, nodes * level));
    }

    /** Finds the lowest value from 0 to {@code max} for which a monotonic condition holds. */
    private static int first(int max, IntPredicate holds) {
        int low = 0;
        int high = max;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (holds.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
