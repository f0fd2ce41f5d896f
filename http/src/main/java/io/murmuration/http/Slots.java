package io.murmuration.http;

import io.murmuration.machine.internal.FairShare;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A fixed number of slots, which the shards of a service share by the rule of {@link FairShare}. A request takes its
 * slot before its body is read, and is assigned to a shard later. Not thread-safe.
 */
final class Slots<T> {
    /** A shard with a request of this age gets nothing of the reserve. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int max;
    private final int shards;
    private final boolean forWaits;
    private final Set<T> taken = new HashSet<>();
    private final Map<T, Integer> shardOf = new HashMap<>();

    /** The requests of each shard that has any, oldest first, and when each was assigned. */
    private final Map<Integer, Map<T, Long>> assigned = new HashMap<>();

    /** {@code forWaits} if the requests are meant to last, so that their age says nothing about their shard. */
    Slots(int max, int shards, boolean forWaits) {
        this.max = max;
        this.shards = shards;
        this.forWaits = forWaits;
    }

    int max() {
        return max;
    }

    Set<T> taken() {
        return taken;
    }

    boolean take(T request) {
        return taken.size() < max && taken.add(request);
    }

    /** Returns false, and changes nothing, if the shard has its share already. */
    boolean assign(T request, int shard, long now) {
        Integer former = shardOf.get(request);
        if (!taken.contains(request) || (former != null && former == shard)) {
            return true;
        }
        Map<T, Long> own = assigned.getOrDefault(shard, Map.of());
        // Requests without a shard do not count, because most of those for a stopped one are about to be refused.
        int free = max - shardOf.size() + (former == null ? 0 : 1);
        boolean slow =
                !forWaits && !own.isEmpty() && now - own.values().iterator().next() >= SLOW_NANOS;
        boolean admitted = slow
                ? free > FairShare.reserve(max, shards - 1)
                : FairShare.admits(max, free, own.size(), shards - 1, Math.max(0, shards - assigned.size()));
        if (admitted) {
            unassign(request);
            shardOf.put(request, shard);
            assigned.computeIfAbsent(shard, first -> new LinkedHashMap<>()).put(request, now);
        }
        return admitted;
    }

    void release(T request) {
        taken.remove(request);
        unassign(request);
    }

    private void unassign(T request) {
        Integer shard = shardOf.remove(request);
        if (shard != null) {
            assigned.computeIfPresent(shard, (same, own) -> {
                own.remove(request);
                return own.isEmpty() ? null : own;
            });
        }
    }
}
