package io.murmuration.core.wait;

import io.murmuration.core.model.time.Deadline;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the waiters of one group on one node supplied with answers: from the replica, and from other nodes while there
 * is none that votes and keeps up. A waiter's first answer is linearizable, later ones never go back, and one that
 * lasts is always offered. Evaluation pauses so as to stay within the node's processor budget.
 *
 * <p>Call {@link #step} after every other method. Not thread-safe.
 */
public final class Waiters {
    /** The estimated cost of a sweep's messages and timer. */
    private static final long SWEEP_COST_NANOS = 50_000;

    /** The estimated cost of handling one answer of a sweep on the Gateway's thread. */
    private static final long ANSWER_COST_NANOS = 300;

    /** The estimated cost, on all nodes, of the linearizable read that the waiters of one batch share. */
    private static final long READ_COST_NANOS = 400_000;

    private static final String NOT_CURRENT = "This node's replica is not a voter, is not running or does not keep up"
            + " with a leader, so other members hold waiting queries.";

    private final WaitSettings settings;
    private final Port port;
    private final WaiterTable table;
    private final LocalSweeps local;
    private final RemotePolls remote;

    /** The queries with waiters whose first read has not been requested. */
    private final Set<WatchedQuery> arrived = new LinkedHashSet<>();

    /** When they are read even if the budget is used up. */
    private long arrivedDueAt = Deadline.NEVER;

    private boolean arrivedResume;

    private long pausedUntil = Deadline.NEVER;
    private long unchargedNanos;
    private boolean voter = true;
    private @Nullable String closed;

    public Waiters(WaitSettings settings, Port port) {
        this.settings = settings;
        this.port = port;
        this.table = new WaiterTable(settings, port, this::dropped);
        this.local = new LocalSweeps(settings, port, table);
        this.remote = new RemotePolls(settings, port, table);
    }

    private void dropped(WatchedQuery watched) {
        arrived.remove(watched);
        local.drop(watched);
        remote.drop(watched);
    }

    /** Adds a waiter, or refuses it. */
    public void start(Waiter waiter, long now) {
        if (closed != null) {
            waiter.refuse(false, closed);
        } else if (waiter.remote && !servesLocally(now)) {
            waiter.refuse(false, NOT_CURRENT);
        } else {
            table.add(waiter);
        }
        if (waiter.watched != null) {
            long delay = waiter.resumes ? Math.min(settings.pauseMaxNanos(), (waiter.deadline - now) / 2) : 0;
            arrivedDueAt = Deadline.earlier(arrived.isEmpty() ? Deadline.NEVER : arrivedDueAt, now + delay);
            arrived.add(waiter.watched);
            arrivedResume |= waiter.resumes;
        }
    }

    /** Removes a waiter that is satisfied or cancelled. */
    public void leave(Waiter waiter) {
        table.remove(waiter);
    }

    /** Refuses all waiters, and later ones. */
    public void close(String why) {
        closed = why;
        table.refuseAll(waiter -> true, why);
        remote.close();
    }

    // ---- this node's replica

    /** The replica has started with a new Machine, or has stopped. */
    public void replicaIs(boolean up) {
        local.replicaIs(up);
    }

    /** A replica that is not a voter, or is cut off from its leader, may never apply another entry. */
    public void voterIs(boolean votes) {
        voter = votes;
    }

    /** The replica has lost its leader, or has found one. */
    public void leaderChanged(long now) {
        local.check(now);
    }

    /** Ends a {@link Port#confirm} or a {@link Port#awaitIndex}, with the index that the Machine has applied. */
    public void reached(long number, long index, long now) {
        local.reached(number, index, now);
    }

    /** Ends a {@link Port#confirm} that has got no index from a leader. */
    public void unconfirmed(long number, long now) {
        local.retry(number, now);
    }

    /** Ends a {@link Port#sweep}, with the answers to its first queries and the time that they took. */
    public void swept(Sweep sweep, List<Answer> answers, long index, long costNanos, long now) {
        unchargedNanos += costNanos + answers.size() * ANSWER_COST_NANOS;
        if (local.swept(sweep, answers, index)) {
            unchargedNanos += SWEEP_COST_NANOS;
            charge(now);
        }
    }

    // ---- other nodes

    /** Ends a {@link Port#send} with an answer, which is null if the member has the one that the poll named. */
    public void answered(long number, @Nullable Answer changed, long index, long now) {
        remote.answered(number, changed, index, now);
    }

    /** Ends a {@link Port#send} whose query a member has declined. */
    public void declined(long number, String why, long now) {
        remote.declined(number, why, now);
    }

    /** Ends a {@link Port#send} for which no member had room. */
    public void overloaded(long number, String why, long now) {
        remote.overloaded(number, why, now);
    }

    /** Ends a {@link Port#send} that may succeed later. */
    public void retry(long number, long now) {
        remote.retry(number, now);
    }

    // ---- decisions

    /** Does whatever is due, and returns when to call it again if nothing else happens. */
    public long step(long now) {
        table.expire(now);
        pausedUntil = Deadline.due(pausedUntil, now) ? Deadline.NEVER : pausedUntil;
        boolean mayWork = pausedUntil == Deadline.NEVER;
        if (remote.isEnabled() == servesLocally(now)) {
            table.refuseAll(waiter -> waiter.remote && !remote.isEnabled(), NOT_CURRENT);
            remote.enable(!remote.isEnabled(), now);
        }
        if (!arrived.isEmpty() && (mayWork || Deadline.due(arrivedDueAt, now))) {
            local.begin(arrived);
            remote.begin(arrived, now);
            arrived.clear();
            unchargedNanos += arrivedResume ? READ_COST_NANOS : 0;
            arrivedResume = false;
        }
        local.step(now, mayWork);
        remote.step(now, mayWork);
        // Only now, so that a stream of new waiters cannot postpone the parked ones forever.
        if (mayWork && !local.isSweeping()) {
            charge(now);
        }
        return table.isEmpty() ? Deadline.NEVER : wakeAt(now);
    }

    private boolean servesLocally(long now) {
        return voter && local.isCurrent(now);
    }

    private void charge(long now) {
        long cost = unchargedNanos + port.takeCostNanos();
        unchargedNanos = 0;
        if (cost > 0) {
            pausedUntil = port.charge(cost, now);
        }
    }

    private long wakeAt(long now) {
        long at = Deadline.earlier(Deadline.earlier(table.wakeAt(), local.wakeAt(now)), remote.retryAt());
        long work = local.hasRoundDue() || !arrived.isEmpty() ? now : remote.renewAt();
        if (work != Deadline.NEVER) {
            at = Deadline.earlier(at, pausedUntil == Deadline.NEVER || work - pausedUntil > 0 ? work : pausedUntil);
        }
        return arrived.isEmpty() ? at : Deadline.earlier(at, arrivedDueAt);
    }
}
