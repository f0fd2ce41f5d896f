package io.murmuration.core.wait;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.time.Deadline;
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
    void count(Encoded query, int copies) {
        bytes += (long) copies * (OVERHEAD_BYTES + query.size());
        report();
    }

    private void report() {
        port.holds(COPIES * bytes + (long) WAITER_BYTES * deadlines.size());
    }

    /** Adds a waiter, or refuses it. */
    void add(Waiter waiter) {
        WatchedQuery watched = queries.get(waiter.query);
        if (watched == null && bytes >= settings.bytesMax()) {
            waiter.refuse(true, tooLarge());
            return;
        }
        String noRoom =
                port.whyNoRoom(WAITER_BYTES + (watched == null ? COPIES * (long) waiter.query.size() : 0), false);
        if (noRoom != null) {
            waiter.refuse(true, noRoom);
            return;
        }
        if (!port.admit()) {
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
            watched = new WatchedQuery(waiter.query, port.reader(waiter.query));
            queries.put(waiter.query, watched);
            count(waiter.query, 1);
        }
        waiter.startedAt = tick();
        waiter.watched = watched;
        watched.starting.add(waiter);
        deadlines.add(waiter);
        report();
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
        deadlines.remove(waiter);
        watched.starting.remove(waiter);
        watched.parked.remove(waiter);
        if (watched.isDropped()) {
            queries.remove(watched.query);
            count(watched.query, -1);
            bytes -= watched.latest == null ? 0 : watched.latest.size();
            dropped.accept(watched);
            watched.release();
        }
        report();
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
            String noRoom =
                    bytes > before ? port.whyNoRoom(COPIES * (bytes - before), !watched.parked.isEmpty()) : null;
            report();
            if (bytes > before && bytes > settings.bytesMax()) {
                overloaded(watched, tooLarge());
            } else if (noRoom != null) {
                overloaded(watched, noRoom);
            } else if (changed) {
                watched.parked.forEach(waiter -> waiter.offer(answer, index));
            }
        }
        if (!watched.starting.isEmpty()) {
            park(watched, latest, readAt);
        }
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
