package io.murmuration.core.wait;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.wait.Port.Limit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds a group's waiters by query and by deadline, and decides which answers they see. Answers come from this node and
 * from others, in any order. A logical clock tells whether a read began after a waiter or an answer had arrived. Not
 * thread-safe.
 */
final class WaiterTable {
    /** The estimated size of a query's bookkeeping. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int WAITER_BYTES = 768;

    /** Queries and answers are held encoded and decoded. */
    private static final int COPIES = 2;

    private final WaitSettings settings;
    private final Port port;
    private final Consumer<WatchedQuery> dropped;
    private final Map<Encoded, WatchedQuery> queries = new LinkedHashMap<>();
    private final TreeSet<Waiter> deadlines = new TreeSet<>((one, other) -> one.deadline == other.deadline
            ? Long.compare(one.startedAt, other.startedAt)
            : Long.signum(one.deadline - other.deadline));
    private long bytes;
    private long clock;

    WaiterTable(WaitSettings settings, Port port, Consumer<WatchedQuery> dropped) {
        this.settings = settings;
        this.port = port;
        this.dropped = dropped;
    }

    /** Returns a new logical time. */
    long tick() {
        return ++clock;
    }

    boolean isEmpty() {
        return queries.isEmpty();
    }

    Collection<WatchedQuery> queries() {
        return queries.values();
    }

    /** Counts a copy of a query toward the limit, or with -1 stops counting it. */
    void count(WatchedQuery watched, int copies) {
        bytes += copies * sizeOf(watched.query);
        watched.copies += copies;
        report(watched);
    }

    private static long sizeOf(Encoded query) {
        return (long) OVERHEAD_BYTES + query.size();
    }

    private void report(WatchedQuery changed) {
        port.holds(COPIES * bytes + (long) WAITER_BYTES * deadlines.size());
        if (changed.partition != null && changed.evict != null) {
            long own = changed.copies * sizeOf(changed.query) + (changed.latest == null ? 0 : changed.latest.size());
            long waiters = (long) changed.starting.size() + changed.parked.size();
            port.uses(Limit.GROUP_BYTES, changed.evict, changed.partition, own);
            port.uses(Limit.NODE_BYTES, changed.evict, changed.partition, COPIES * own + WAITER_BYTES * waiters);
        }
    }

    private boolean evictFor(Limit limit, @Nullable String partition, long amount) {
        return partition != null && port.evictFor(limit, partition, amount);
    }

    private void evict(WatchedQuery watched) {
        if (watched.partition != null && watched.evict != null) {
            // Its polls in flight cannot be taken from it a second time.
            port.uses(Limit.GROUP_BYTES, watched.evict, watched.partition, 0);
            port.uses(Limit.NODE_BYTES, watched.evict, watched.partition, 0);
            watched.evict = null;
            overloaded(watched, evicted("murmuration.waiters.bytes-max or its memory for waiters"));
        }
    }

    private void evict(Waiter waiter) {
        if (waiter.watched != null) {
            refuse(List.of(waiter), true, evicted("murmuration.waiters.max"));
        }
    }

    private String evicted(String limit) {
        return "This node has reached " + limit + ", and the partition of this query of group " + settings.group()
                + " uses most of it. Retry later, cancel waits that are not needed, or raise the limit.";
    }

    private WatchedQuery watch(Waiter first) {
        WatchedQuery watched = new WatchedQuery(first.query, port.reader(first.query), first.partition);
        watched.evict = first.partition == null ? null : () -> evict(watched);
        queries.put(first.query, watched);
        count(watched, 1);
        return watched;
    }

    /** Adds a waiter, or refuses it. */
    void add(Waiter waiter) {
        WatchedQuery watched = queries.get(waiter.query);
        if (watched == null
                && bytes >= settings.bytesMax()
                && !evictFor(Limit.GROUP_BYTES, waiter.partition, sizeOf(waiter.query))) {
            waiter.refuse(true, tooLarge());
            return;
        }
        long needed = WAITER_BYTES + (watched == null ? COPIES * sizeOf(waiter.query) : 0);
        String noRoom = port.whyNoRoom(needed, false);
        if (noRoom != null && !evictFor(Limit.NODE_BYTES, waiter.partition, needed)) {
            waiter.refuse(true, noRoom);
            return;
        }
        if (!port.admit() && !evictFor(Limit.PLACES, waiter.partition, 1)) {
            waiter.refuse(
                    true,
                    String.format(
                            Locale.ROOT,
                            "This node has reached murmuration.waiters.max (%,d), or the group's share of it, so it"
                                    + " cannot wait for a query of group %s. Retry later,"
                                    + " cancel waits that are not needed, or raise the limit.",
                            settings.waitersMax(),
                            settings.group()));
            return;
        }
        if (watched == null) {
            watched = watch(waiter);
        }
        if (waiter.partition != null) {
            waiter.evict = () -> evict(waiter);
            port.uses(Limit.PLACES, waiter.evict, waiter.partition, 1);
        }
        waiter.startedAt = tick();
        waiter.watched = watched;
        watched.starting.add(waiter);
        deadlines.add(waiter);
        report(watched);
    }

    private String tooLarge() {
        return String.format(
                Locale.ROOT,
                "The queries and answers of the waiters of group %s take %,d bytes on this node, which"
                        + " reaches murmuration.waiters.bytes-max (%,d). Retry later, wait for smaller"
                        + " answers, or raise the limit.",
                settings.group(),
                bytes,
                settings.bytesMax());
    }

    /** Removes a waiter, unless it has ended already. */
    void remove(Waiter waiter) {
        WatchedQuery watched = waiter.watched;
        if (watched == null) {
            return;
        }
        waiter.watched = null;
        port.release();
        if (waiter.partition != null && waiter.evict != null) {
            port.uses(Limit.PLACES, waiter.evict, waiter.partition, 0);
        }
        deadlines.remove(waiter);
        watched.starting.remove(waiter);
        watched.parked.remove(waiter);
        if (watched.isDropped()) {
            queries.remove(watched.query);
            count(watched, -1);
            bytes -= watched.latest == null ? 0 : watched.latest.size();
            dropped.accept(watched);
            watched.release();
        }
        report(watched);
    }

    /**
     * Takes an answer unless it is older than the latest one, and starts the waiters whose linearizable read it is.
     *
     * @param readAt the logical time at which a linearizable read began that the answer reflects
     */
    @SuppressWarnings("ReferenceEquality") // most sweeps return the same object, whose parts need not be loaded
    void accept(WatchedQuery watched, Answer answer, long index, long readAt) {
        if (watched.isDropped()) {
            return;
        }
        Answer latest = watched.latest;
        // A later read has a lower index only if another group has taken the name.
        if (latest == null || index >= watched.index || readAt > watched.acceptedAt) {
            long before = bytes;
            boolean changed = answer != latest && replace(latest, answer);
            latest = answer;
            watched.latest = answer;
            watched.index = index;
            watched.acceptedAt = tick();
            String noRoom = bytes > before ? makeRoom(watched, bytes - before) : null;
            report(watched);
            if (noRoom != null) {
                overloaded(watched, noRoom);
            } else if (changed) {
                watched.parked.forEach(waiter -> waiter.offer(answer, index));
            }
        }
        if (!watched.starting.isEmpty()) {
            park(watched, latest, readAt);
        }
    }

    /** Returns why an answer may not grow by this much, or null. */
    private @Nullable String makeRoom(WatchedQuery watched, long growth) {
        if (bytes > settings.bytesMax() && !evictFor(Limit.GROUP_BYTES, watched.partition, growth)) {
            return tooLarge();
        }
        String noRoom = port.whyNoRoom(COPIES * growth, !watched.parked.isEmpty());
        return noRoom == null || evictFor(Limit.NODE_BYTES, watched.partition, COPIES * growth) ? null : noRoom;
    }

    /** Counts an answer in place of the previous one, and returns whether they differ. */
    private boolean replace(@Nullable Answer previous, Answer answer) {
        bytes += answer.size() - (previous == null ? 0 : previous.size());
        return previous == null || !previous.version().equals(answer.version());
    }

    private static void park(WatchedQuery watched, Answer latest, long readAt) {
        for (Iterator<Waiter> each = watched.starting.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            if (waiter.startedAt > readAt) {
                return;
            }
            each.remove();
            watched.parked.add(waiter);
            waiter.offer(latest, watched.index);
        }
    }

    /** Removes and refuses the selected waiters. */
    void refuseAll(Predicate<Waiter> which, String why) {
        refuse(deadlines.stream().filter(which).toList(), false, why);
    }

    /** Removes and refuses the waiters of one query, because there is no room for it. */
    void overloaded(WatchedQuery watched, String why) {
        List<Waiter> waiters = new ArrayList<>(watched.parked);
        waiters.addAll(watched.starting);
        refuse(waiters, true, why);
    }

    private void refuse(List<Waiter> waiters, boolean overloaded, String why) {
        for (Waiter waiter : waiters) {
            remove(waiter);
            waiter.refuse(overloaded, why);
        }
    }

    void expire(long now) {
        while (Deadline.due(wakeAt(), now)) {
            Waiter waiter = deadlines.first();
            remove(waiter);
            waiter.expire();
        }
    }

    long wakeAt() {
        return deadlines.isEmpty() ? Deadline.NEVER : deadlines.first().deadline;
    }
}
