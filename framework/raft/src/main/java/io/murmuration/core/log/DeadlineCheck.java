package io.murmuration.core.log;

import io.murmuration.core.log.QueuedMessage.Kind;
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
    private long takenAt;
    private int lastBatch;

    /** How many commands of callers the current check has kept, and expects to be served. */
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

    /** A batch has left the queue, with so many commands of callers. Their rate reflects the turns of other work. */
    void taken(int count, long waitedNanos, long now) {
        takenAt = now;
        if (count > 0) {
            lastBatch = count;
            shedder.served(count, waitedNanos, now);
        }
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

    long wakeAt() {
        return checkAt;
    }

    /**
     * Checks the queue if that is due.
     *
     * @param reserved how many entries are in a dry run, and must stay
     * @param latency the time from leaving the queue to being applied
     */
    void wake(int reserved, long latency, @Nullable HoldReason heldBy, long now) {
        if (!Deadline.due(checkAt, now)) {
            return;
        }
        int before = proposals.size();
        if (proposals.waitedNanos(now) >= unit / 10) {
            ahead = 0;
            boolean moves = Math.min(Math.abs(now - takenAt), proposals.waitedNanos(now)) < 2 * unit;
            String cause = heldBy == null || (moves && heldBy.isOrdinary()) ? null : heldBy.clause();
            proposals.shed(state, reserved, cause, (kind, due) -> isLate(kind, due, latency, now));
            proposals.askForDeadlines(state, unit / 2, now);
        }
        checkAt = proposals.isEmpty() ? Deadline.NEVER : Deadline.after(now, unit / 25);
        refusedAt = proposals.size() < before ? now : refusedAt;
    }

    /** The time since a command was last refused, or -1. */
    long sinceRefusal(long now) {
        return refusedAt == Deadline.NEVER ? -1 : now - refusedAt;
    }

    private boolean isLate(Kind kind, @Nullable Due due, long latency, long now) {
        boolean counts = kind == Kind.CALLER;
        if (due != null) {
            long waitMax = due.at - now - shedder.needed(latency, due.timeout);
            if (waitMax < 0) {
                shedder.refused(due.timeout, now);
                return true;
            }
            // The next batch is always filled, because smaller ones would lower the rate.
            long waitsFor = ahead < FEW_ENTRIES ? 0 : ahead - lastBatch;
            if (counts && !due.admitted && shedder.refuses(waitsFor, waitMax, due.timeout, now)) {
                return true;
            }
            due.admitted = true;
            counts &= shedder.fits(waitsFor, waitMax, now);
        }
        ahead += counts ? 1 : 0;
        return false;
    }
}
