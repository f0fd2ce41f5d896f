package io.murmuration.core.wait;

import io.murmuration.core.model.request.WaitQuery;
import io.murmuration.core.model.time.Deadline;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gets answers from other nodes, with one long poll for each distinct query. A member starts each poll with a
 * linearizable read, and compares versions, so a change between two polls is not missed. Only a first read is
 * cancelled. The member ends a held poll within its hold time, and until then it counts toward the table's limit. Not
 * thread-safe.
 */
final class RemotePolls {
    /** The delay before a poll is held, in which the waiters that the last answer has satisfied leave. */
    private static final long LEAVING_NANOS = 1_000_000;

    private final WaitSettings settings;
    private final Port port;
    private final WaiterTable table;
    private final Map<Long, Poll> polls = new HashMap<>();
    private final Batch renewals = new Batch();
    private final Batch retries = new Batch();
    private boolean enabled;

    /**
     * A poll in flight.
     *
     * @param known the answer whose version it names, or null
     * @param plain whether it is an ordinary query
     */
    record Poll(long number, WatchedQuery watched, @Nullable Answer known, boolean plain) {}

    /** Queries that are polled together, when the first of them is due. */
    private static final class Batch {
        final Set<WatchedQuery> queries = new LinkedHashSet<>();
        long at = Deadline.NEVER;

        void add(WatchedQuery watched, long due) {
            if (!watched.isDropped()) {
                at = queries.isEmpty() ? due : at;
                queries.add(watched);
            }
        }

        long dueAt() {
            return queries.isEmpty() ? Deadline.NEVER : at;
        }
    }

    RemotePolls(WaitSettings settings, Port port, WaiterTable table) {
        this.settings = settings;
        this.port = port;
        this.table = table;
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Starts or stops polling. The polls in flight still count. */
    void enable(boolean on, long now) {
        enabled = on;
        renewals.queries.clear();
        retries.queries.clear();
        if (on) {
            table.queries().forEach(watched -> poll(watched, now));
        }
    }

    /** These queries have new waiters. */
    void begin(Collection<WatchedQuery> queries, long now) {
        if (enabled) {
            queries.forEach(watched -> read(watched, now));
        }
    }

    void drop(WatchedQuery watched) {
        renewals.queries.remove(watched);
        retries.queries.remove(watched);
        if (watched.first != null) {
            port.cancel(watched.first.number());
        }
    }

    /** Stops counting the polls in flight, whose answers will not be taken. */
    void close() {
        List.copyOf(polls.keySet()).forEach(this::end);
    }

    void step(long now, boolean mayWork) {
        if (mayWork) {
            pollIfDue(renewals, now);
        }
        pollIfDue(retries, now);
    }

    private void pollIfDue(Batch batch, long now) {
        if (Deadline.due(batch.dueAt(), now)) {
            List<WatchedQuery> due = List.copyOf(batch.queries);
            batch.queries.clear();
            due.forEach(watched -> poll(watched, now));
        }
    }

    /** A query that hangs this node's Machine would hang every member that it is sent to. */
    private boolean mayHang(WatchedQuery watched, long now) {
        boolean running = watched.reader.isRunning();
        if (running) {
            retries.add(watched, now + settings.retryNanos());
        }
        return running;
    }

    private void poll(WatchedQuery watched, long now) {
        if (mayHang(watched, now)) {
            return;
        }
        read(watched, now);
        Poll held = watched.held;
        if (!watched.parked.isEmpty() && (held == null || !isSame(held.known(), watched.latest))) {
            watched.held = send(watched, settings.checkNanos(), now);
        }
    }

    private static boolean isSame(@Nullable Answer one, @Nullable Answer other) {
        return one != null && other != null && one.version().equals(other.version());
    }

    private void read(WatchedQuery watched, long now) {
        if (!watched.starting.isEmpty() && watched.first == null && !mayHang(watched, now)) {
            watched.first = send(watched, 0, now);
        }
    }

    private Poll send(WatchedQuery watched, long holdNanos, long now) {
        Answer known = watched.latest instanceof Answer.Value value ? value : null;
        long number = table.tick();
        Poll poll = new Poll(number, watched, known, watched.plain);
        watched.plain = false;
        polls.put(number, poll);
        table.count(watched, 1);
        int holdMillis = (int) Math.min(Integer.MAX_VALUE, holdNanos / 1_000_000);
        port.send(
                number,
                poll.plain()
                        ? watched.query
                        : new WaitQuery(watched.query, known == null ? "" : known.version(), holdMillis).wrapped(),
                now + holdNanos + settings.requestNanos());
        return poll;
    }

    @SuppressWarnings("ReferenceEquality") // two polls of one query may be equal
    private @Nullable Poll end(long number) {
        Poll poll = polls.remove(number);
        if (poll != null) {
            WatchedQuery watched = poll.watched();
            table.count(watched, -1);
            watched.first = watched.first == poll ? null : watched.first;
            watched.held = watched.held == poll ? null : watched.held;
        }
        return poll;
    }

    /** Takes a member's answer, which is null if it is the known one. */
    void answered(long number, @Nullable Answer changed, long index, long now) {
        if (changed instanceof Answer.Failed && port.expectsOwnAnswers()) {
            retry(number, now);
            return;
        }
        Poll poll = end(number);
        if (poll == null) {
            return;
        }
        Answer answer = changed != null ? changed : poll.known();
        if (answer != null) {
            table.accept(poll.watched(), answer, index, number);
        }
        if (poll.plain()) {
            later(retries, poll.watched(), now + settings.retryNanos());
        } else {
            later(renewals, poll.watched(), now + LEAVING_NANOS);
        }
        if (enabled) {
            read(poll.watched(), now);
        }
    }

    /** A member of an older release cannot hold a query, so it is polled. An ordinary query has simply failed. */
    void declined(long number, String why, long now) {
        Poll poll = polls.get(number);
        if (poll != null && poll.plain()) {
            answered(number, new Answer.Failed(why), poll.watched().index, now);
        } else if (poll != null) {
            end(number);
            if (enabled) {
                poll.watched().plain = true;
                poll(poll.watched(), now);
            }
        }
    }

    void overloaded(long number, String why, long now) {
        if (port.expectsOwnAnswers()) {
            retry(number, now);
            return;
        }
        Poll poll = end(number);
        if (poll != null) {
            table.overloaded(poll.watched(), why);
        }
    }

    void retry(long number, long now) {
        Poll poll = end(number);
        if (poll != null) {
            later(retries, poll.watched(), now + settings.retryNanos());
        }
    }

    private void later(Batch batch, WatchedQuery watched, long at) {
        if (enabled) {
            batch.add(watched, at);
        }
    }

    /** When polls are due that wait for the processor budget too. */
    long renewAt() {
        return renewals.dueAt();
    }

    long retryAt() {
        return retries.dueAt();
    }
}
