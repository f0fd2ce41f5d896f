package io.murmuration.machine.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides who pays when a shared limit is reached: the partition that uses most of it, with its newest requests. So one
 * partition may use the whole limit, and none loses anything to a partition that would then hold as much as it does.
 * The owner of the limit enforces that, and ends the evicted requests. Deterministic and thread-safe.
 *
 * @param <R> a request that can be ended early, such as a wait
 */
public final class PartitionUsage<R> {
    private record Part<R>(R request, Holder<R> holder, long number, long amount) {}

    private static final class Holder<R> {
        final Object partition;
        final long number;
        final TreeMap<Long, Part<R>> parts = new TreeMap<>();
        long own;

        Holder(Object partition, long number) {
            this.partition = partition;
            this.number = number;
        }
    }

    private final Map<R, Part<R>> parts = new HashMap<>();
    private final Map<Object, Holder<R>> holders = new HashMap<>();
    private final TreeSet<Holder<R>> bySize = new TreeSet<>(
            Comparator.<Holder<R>>comparingLong(holder -> holder.own).thenComparingLong(holder -> holder.number));
    private long numbers;

    /** Sets what a request holds, which does not change its age. An amount of 0 forgets it. */
    public synchronized void set(R request, Object partition, long amount) {
        Part<R> former = parts.get(request);
        release(request);
        if (amount > 0) {
            Holder<R> holder = holders.computeIfAbsent(partition, first -> new Holder<>(partition, ++numbers));
            Part<R> part = new Part<>(request, holder, former == null ? ++numbers : former.number(), amount);
            parts.put(request, part);
            holder.parts.put(part.number(), part);
            resize(holder, amount);
        }
    }

    /** Does nothing for a request that is not counted. */
    public synchronized void release(R request) {
        Part<R> part = parts.remove(request);
        if (part != null) {
            part.holder().parts.remove(part.number());
            resize(part.holder(), -part.amount());
        }
    }

    private void resize(Holder<R> holder, long change) {
        bySize.remove(holder);
        holder.own += change;
        if (holder.own > 0) {
            bySize.add(holder);
        } else {
            holders.remove(holder.partition);
        }
    }

    /**
     * Frees at least this amount for a partition, and returns the requests that it has released for that. There are
     * none if the partition would then hold as much as the largest, and so has to pay itself.
     */
    public synchronized List<R> evictFor(Object partition, long amount) {
        Holder<R> asking = holders.get(partition);
        if (bySize.isEmpty() || bySize.last().own <= (asking == null ? 0 : asking.own) + amount) {
            return List.of();
        }
        Holder<R> largest = bySize.last();
        List<R> evicted = new ArrayList<>();
        for (long kept = largest.own - amount; largest.own > kept; ) {
            R newest = largest.parts.lastEntry().getValue().request();
            release(newest);
            evicted.add(newest);
        }
        return evicted;
    }
}
