package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.flow.LoadShedder;
import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the queued commands that would be answered too late. A proposal carries no deadline, so the leader asks the
 * Gateways for those once its queue stands. A Gateway of an older release does not answer, and its commands are kept.
 * It lasts for one term. Not thread-safe.
 */
final class DeadlineCheck {
    /** So short a queue says little about the load, and is gone as soon as a slow disk or fold recovers. */
    private static final int FEW_ENTRIES = 16;

    private final LogState state;
    private final Proposals proposals;
    private final LoadShedder shedder;
    private final long unit;

    private long checkAt = Deadline.NEVER;
    private long refusedAt = Deadline.NEVER;
    private int lastBatch;

    /** How many entries the current check has kept. */
    private long ahead;

    /** What a Gateway has said about a command, on this node's clock. */
    static final class Due {
        final long at;
        final long timeout;

        /** Whether the queue was short enough for it once. It then stays for as long as it can still finish. */
        boolean admitted;

        Due(long at, long timeout) {
            this.at = at;
            this.timeout = timeout;
        }
    }

    DeadlineCheck(LogState state, Proposals proposals) {
        this.state = state;
        this.proposals = proposals;
        this.unit = state.settings().timeoutNanos();
        this.shedder = new LoadShedder(unit);
    }

    /** A batch has left the queue. */
    void taken(int count, long waitedNanos, long now) {
        lastBatch = count;
        shedder.served(count, waitedNanos, now);
        if (proposals.isEmpty()) {
            checkAt = Deadline.NEVER;
        } else {
            backlogged(now);
        }
    }

    /** Entries wait for more than the next batch. */
    void backlogged(long now) {
        checkAt = checkAt == Deadline.NEVER ? Deadline.after(now, unit / 10) : checkAt;
    }

    void told(ClientRpc.Deadlines message, long now) {
        proposals.setDeadlines(message);
        if (message.missedTimeoutMillis() > 0) {
            shedder.missed(message.missedTimeoutMillis() * 1_000_000, now);
        }
    }

    long wakeAt() {
        return checkAt;
    }

    /**
     * Checks the queue if that is due.
     *
     * @param reserved how many entries are in a dry run, and must stay
     * @param latency the time from leaving the queue to being applied
     */
    void wake(int reserved, long latency, long now) {
        if (!Deadline.due(checkAt, now)) {
            return;
        }
        int before = proposals.size();
        if (proposals.waitedNanos(now) >= unit / 10) {
            proposals.firstEssential().ifPresent(message -> shedder.essentialWaits(now - message.queuedAt, now));
            ahead = reserved;
            proposals.shed(state, reserved, due -> isLate(due, latency, now));
            proposals.askForDeadlines(state, unit / 2, now);
        }
        checkAt = proposals.isEmpty() ? Deadline.NEVER : Deadline.after(now, unit / 25);
        refusedAt = proposals.size() < before ? now : refusedAt;
    }

    /** The time since a command was last refused, or -1. */
    long sinceRefusal(long now) {
        return refusedAt == Deadline.NEVER ? -1 : now - refusedAt;
    }

    private boolean isLate(@Nullable Due due, long latency, long now) {
        if (due != null) {
            long waitMax = due.at - now - shedder.needed(latency, due.timeout);
            if (waitMax < 0) {
                if (due.admitted && shedder.interval(now) > 0) {
                    shedder.missed(due.timeout, now);
                }
                return true;
            }
            // The next batch is always filled, because smaller ones would lower the rate.
            if (!due.admitted
                    && shedder.refuses(ahead < FEW_ENTRIES ? 0 : ahead - lastBatch, waitMax, due.timeout, now)) {
                return true;
            }
            due.admitted = true;
        }
        ahead++;
        return false;
    }
}
