package io.murmuration.machine.internal;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Divides slots or bytes among groups, so that those which do not answer cannot take them all. Any group may use all
 * but a reserve. In the reserve, a group gets its first request, and further ones only while it leaves as much as it
 * holds, and a slot for each idle group. A lone request may have any size. A request that finds no room can still take
 * the place of one of a large partition, which leaves the reserve as it is. Thread-safe.
 */
public final class FairShare {
    /** A group with a request of this age leaves a sixteenth free, unless its requests are meant to last. */
    public static final long SLOW_NANOS = 1_000_000_000;

    /** For a number of groups that is not known. The reserve is then a quarter. */
    public static final int ANY_GROUPS = 0;

    private record Part(Object request, Object group, Holder holder, long amount, long takenAt) {}

    /** What one group holds, oldest first. */
    private static final class Holder {
        final Set<Part> parts = new LinkedHashSet<>();
        long own;
    }

    private final int groups;
    private final boolean lasting;
    private final Map<Object, Part> parts = new HashMap<>();
    private final Map<Object, Holder> holders = new HashMap<>();
    private final PartitionUsage<Object> partitions = new PartitionUsage<>();
    private long held;

    /** {@code lasting} if the age of a request says nothing about its group. */
    public FairShare(int groups, boolean lasting) {
        this.groups = groups;
        this.lasting = lasting;
    }

    /** Whether a group that holds {@code own} may take more, after which {@code left} would be free. */
    public static boolean admits(long max, long left, long own, int groups, int idle) {
        long firstSlots = Math.min(groups == ANY_GROUPS ? max : groups - 1, (3 * max + 15) / 16);
        long reserve = groups == 1 ? 0 : Math.max(max / 8, firstSlots + max / 16);
        return left >= (own == 0 ? 0 : Math.min(reserve, own + Math.min(idle, firstSlots)));
    }

    /** Counts a request toward this group instead of its former one. Returns false if the group has its share. */
    public synchronized boolean take(Object request, Object group, long amount, long max, long now) {
        Part former = parts.get(request);
        if (former != null && former.group().equals(group)) {
            return true;
        }
        release(request);
        Holder holder = holders.getOrDefault(group, new Holder());
        boolean slow = !lasting
                && holder.own > 0
                && now - holder.parts.iterator().next().takenAt() >= SLOW_NANOS;
        int idle = Math.max(0, groups - holders.size());
        long left = max - held - amount;
        if (held > 0 && !(admits(max, left, holder.own, groups, idle) && (!slow || groups == 1 || left >= max / 16))) {
            return false;
        }
        add(request, group, amount, now);
        return true;
    }

    /**
     * Takes one slot for a request of a partition. Returns the requests that have lost theirs to it, which the caller
     * must end, or null if this one is refused.
     */
    public synchronized @Nullable List<Object> takeOrEvict(
            Object request, Object group, Object partition, long max, long now) {
        List<Object> evicted = List.of();
        if (!take(request, group, 1, max, now)) {
            evicted = partitions.evictFor(group, partition, 1);
            if (evicted.isEmpty()) {
                return null;
            }
            evicted.forEach(this::release);
            add(request, group, 1, now);
        }
        partitions.set(request, group, partition, 1);
        return evicted;
    }

    private void add(Object request, Object group, long amount, long now) {
        Holder holder = holders.computeIfAbsent(group, first -> new Holder());
        Part part = new Part(request, group, holder, amount, now);
        parts.put(request, part);
        holder.parts.add(part);
        holder.own += amount;
        held += amount;
    }

    /** Does nothing for a request that is not counted. */
    public synchronized void release(Object request) {
        Part part = parts.remove(request);
        if (part != null) {
            partitions.release(request);
            part.holder().parts.remove(part);
            part.holder().own -= part.amount();
            held -= part.amount();
            if (part.holder().own == 0) {
                holders.remove(part.group());
            }
        }
    }
}
