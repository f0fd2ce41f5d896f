package io.murmuration.core.wait;

import io.murmuration.core.model.time.Deadline;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gets answers from this node's replica. New waiters share a linearizable read (thesis 6.4). After that, a round
 * evaluates every query, and another follows if the Machine has applied anything since the round began. So a round may
 * skip states, but never the last one.
 *
 * <p>A replica that is cut off or stalled looks like an idle one, so the read is repeated now and then. The Machine has
 * at most four requests from here: a read, a wait for the next index, and two sweeps. Not thread-safe.
 */
final class LocalSweeps {
    private static final int SWEEP_QUERIES_MAX = 1_024;
    private static final long NONE = 0;

    private final WaitSettings settings;
    private final Port port;
    private final WaiterTable table;
    private boolean running;

    /** The highest index that the running Machine is known to have applied. */
    private long applied;

    /** The queries with waiters that need the next linearizable read. */
    private final Set<WatchedQuery> unconfirmed = new LinkedHashSet<>();

    /** The logical time, and the number, of the read in flight. */
    private long reading = NONE;

    private List<WatchedQuery> beingConfirmed = List.of();
    private long confirmedAt = NONE;
    private long checkAt = Deadline.NEVER;
    private long retryAt = Deadline.NEVER;
    private long overdueAt = Deadline.NEVER;

    /** The queries whose read is confirmed, and which the Machine has yet to evaluate. */
    private final Set<WatchedQuery> firsts = new LinkedHashSet<>();

    private @Nullable Sweep firstSweep;

    /** The rest of the current round. */
    private List<WatchedQuery> round = List.of();

    private @Nullable Sweep roundSweep;
    private long roundIndex;

    /** The number of the request that waits for the next index. */
    private long awaiting = NONE;

    LocalSweeps(WaitSettings settings, Port port, WaiterTable table) {
        this.settings = settings;
        this.port = port;
        this.table = table;
    }

    /** Forgets all requests to the previous Machine. A new one may have another state, even at the same index. */
    void replicaIs(boolean up) {
        running = up;
        applied = 0;
        roundIndex = 0;
        reading = NONE;
        confirmedAt = NONE;
        awaiting = NONE;
        checkAt = Deadline.NEVER;
        retryAt = Deadline.NEVER;
        overdueAt = Deadline.NEVER;
        beingConfirmed = List.of();
        firsts.clear();
        round = List.of();
        firstSweep = null;
        roundSweep = null;
        unconfirmed.clear();
        begin(table.queries());
    }

    /** These queries have new waiters. */
    void begin(Collection<WatchedQuery> queries) {
        if (running) {
            unconfirmed.addAll(queries);
        }
    }

    void drop(WatchedQuery watched) {
        unconfirmed.remove(watched);
        firsts.remove(watched);
    }

    /** Repeats the linearizable read now. */
    void check(long now) {
        checkAt = now;
    }

    /** Whether the replica runs and, as far as is known, keeps up with a leader. */
    boolean isCurrent(long now) {
        return running && !Deadline.due(overdueAt, now);
    }

    boolean isSweeping() {
        return roundSweep != null;
    }

    boolean hasRoundDue() {
        return confirmedAt != NONE && roundSweep == null && (!round.isEmpty() || applied > roundIndex);
    }

    void step(long now, boolean mayWork) {
        if (!running) {
            return;
        }
        if (table.isEmpty()) {
            round = List.of();
            overdueAt = reading == NONE ? Deadline.NEVER : overdueAt;
            return;
        }
        retryAt = Deadline.due(retryAt, now) ? Deadline.NEVER : retryAt;
        if (reading == NONE && retryAt == Deadline.NEVER && (!unconfirmed.isEmpty() || Deadline.due(checkAt, now))) {
            confirm(now);
        }
        if (firstSweep == null && !firsts.isEmpty()) {
            List<WatchedQuery> next = firsts.stream().limit(SWEEP_QUERIES_MAX).toList();
            next.forEach(firsts::remove);
            firstSweep = sweep(next);
        }
        if (hasRoundDue()) {
            if (mayWork) {
                continueRound();
            }
        } else if (confirmedAt != NONE && roundSweep == null && awaiting == NONE) {
            awaiting = table.tick();
            port.awaitIndex(awaiting, applied + 1);
        }
    }

    private void confirm(long now) {
        reading = table.tick();
        beingConfirmed = List.copyOf(unconfirmed);
        unconfirmed.clear();
        overdueAt = Deadline.earlier(overdueAt, Deadline.after(now, settings.overdueNanos()));
        port.confirm(reading, now + settings.requestNanos());
    }

    private void continueRound() {
        if (round.isEmpty()) {
            round = List.copyOf(table.queries());
            roundIndex = applied;
        }
        roundSweep = sweep(round);
    }

    private Sweep sweep(List<WatchedQuery> queries) {
        Sweep sweep = new Sweep(queries.subList(0, Math.min(queries.size(), SWEEP_QUERIES_MAX)), confirmedAt);
        port.sweep(sweep);
        return sweep;
    }

    void reached(long number, long index, long now) {
        if (number == awaiting) {
            awaiting = NONE;
        } else if (number == reading) {
            confirmedAt = reading;
            reading = NONE;
            overdueAt = Deadline.NEVER;
            checkAt = Deadline.after(now, settings.checkNanos());
            addWatched(beingConfirmed, firsts);
            beingConfirmed = List.of();
        } else {
            return;
        }
        applied = Math.max(applied, index);
    }

    void retry(long number, long now) {
        if (number == reading) {
            reading = NONE;
            addWatched(beingConfirmed, unconfirmed);
            beingConfirmed = List.of();
            retryAt = Deadline.after(now, settings.retryNanos());
            check(now);
        }
    }

    /** Takes the answers to the first queries of a sweep, and returns whether that belongs to a round. */
    boolean swept(Sweep sweep, List<Answer> answers, long index) {
        boolean ofRound = sweep.equals(roundSweep);
        if (ofRound) {
            roundSweep = null;
            round = round.subList(Math.min(answers.size(), round.size()), round.size());
        } else if (sweep.equals(firstSweep)) {
            firstSweep = null;
            addWatched(sweep.queries.subList(answers.size(), sweep.size()), firsts);
        } else {
            return false;
        }
        applied = Math.max(applied, index);
        for (int position = 0; position < answers.size(); position++) {
            table.accept(sweep.queries.get(position), answers.get(position), index, sweep.readAt);
        }
        return ofRound;
    }

    private static void addWatched(List<WatchedQuery> queries, Set<WatchedQuery> to) {
        queries.stream().filter(watched -> !watched.isDropped()).forEach(to::add);
    }

    long wakeAt(long now) {
        if (!running || table.isEmpty()) {
            return Deadline.NEVER;
        }
        long next = reading != NONE ? Deadline.NEVER : retryAt != Deadline.NEVER ? retryAt : checkAt;
        return isCurrent(now) ? Deadline.earlier(next, overdueAt) : next;
    }
}
