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
 * partition may use the whole limit, and none loses anything to a partition that would then hold as much as it does. A
 * small partition never pays, and neither does one whose group holds at most half as much as the asking group. The
 * owner of the limit enforces that, and ends the evicted requests. Deterministic and thread-safe.
 *
 * @param <R> a request that can be ended early, such as a wait
 */
public final class PartitionUsage<R> {
    /** The idempotency keys that a log retains depend on it: never change it. */
    private static final int SMALL_PARTS = 32;

    private record Part<R>(R request, Holder<R> holder, long number, long amount) {}

    private record Payer(Object group, Object partition) {}

    private static final class Holder<R> {
        final Payer payer;
        final long number;
        final TreeMap<Long, Part<R>> parts = new TreeMap<>();
        long own;

        Holder(Payer payer, long number) {
            this.payer = payer;
            this.number = number;
        }
    }

    private final Map<R, Part<R>> parts = new HashMap<>();
    private final Map<Payer, Holder<R>> holders = new HashMap<>();
    private final Map<Object, Long> groups = new HashMap<>();
    private final TreeSet<Holder<R>> bySize = new TreeSet<>(
            Comparator.<Holder<R>>comparingLong(holder -> holder.own).thenComparingLong(holder -> holder.number));
    private long numbers;
    private long total;

    /** Whether a partition holds enough to pay for others. A smaller one fares as it would without partitions. */
    public static boolean isLarge(long own, long total) {
        return own > total / SMALL_PARTS;
    }

    /** Sets what a request holds, which does not change its age. An amount of 0 forgets it. */
    public synchronized void set(R request, Object group, Object partition, long amount) {
        Part<R> former = parts.get(request);
        release(request);
        if (amount > 0) {
            Holder<R> holder =
                    holders.computeIfAbsent(new Payer(group, partition), payer -> new Holder<>(payer, ++numbers));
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
        total += change;
        groups.merge(holder.payer.group(), change, (held, more) -> held + more == 0 ? null : held + more);
        if (holder.own > 0) {
            bySize.add(holder);
        } else {
            holders.remove(holder.payer);
        }
    }

    /**
     * Frees at least this amount for a partition, and returns the requests that it has released for that. There are
     * none if no other partition has to pay for it.
     */
    public synchronized List<R> evictFor(Object group, Object partition, long amount) {
        Holder<R> asking = holders.get(new Payer(group, partition));
        long ofGroup = groups.getOrDefault(group, 0L) + amount;
        for (Holder<R> other : bySize.descendingSet()) {
            if (other.own <= (asking == null ? 0 : asking.own) + amount || !isLarge(other.own, total)) {
                break;
            }
            Object theirs = other.payer.group();
            if (theirs.equals(group) || groups.getOrDefault(theirs, 0L) > ofGroup / 2) {
                return evict(other, amount);
            }
        }
        return List.of();
    }

    private List<R> evict(Holder<R> largest, long amount) {
        List<R> evicted = new ArrayList<>();
        for (long kept = largest.own - amount; largest.own > kept; ) {
            R newest = largest.parts.lastEntry().getValue().request();
            release(newest);
            evicted.add(newest);
        }
        return evicted;
    }
}
