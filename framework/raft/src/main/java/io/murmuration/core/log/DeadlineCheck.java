package io.murmuration.core.log;

import io.murmuration.core.log.QueuedMessage.Kind;
import io.murmuration.core.model.flow.LoadShedder;
import io.murmuration.core.model.time.Deadline;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the queued commands that would be answered too late. A proposal carries no deadline, so the leader asks the
 * Gateways for those once its queue stands. The commands of a Gateway that does not answer are kept. It lasts for one
 * term. Not thread-safe.
 */
final class DeadlineCheck {
    /** So short a queue says little about the load, and is gone as soon as a slow disk or fold recovers. */
    private static final int FEW_ENTRIES = 16;

    private final LogState state;
    private final Proposals proposals;
    private final Map<Integer, Lane> lanes = new TreeMap<>();
    private final long unit;

    private long checkAt = Deadline.NEVER;
    private long refusedAt = Deadline.NEVER;
    private long takenAt;

    /** The callers of one rank of patience. Each rank is judged by its own queue and its own rate. */
    private static final class Lane {
        final LoadShedder shedder;
        int lastBatch;

        /** How many of its commands the current check has kept, and expects to be served. */
        long ahead;

        // Its commands in the batch that is being taken, and when the first of them was queued.
        int taking;
        long queuedAt;

        Lane(long unit) {
            this.shedder = new LoadShedder(unit);
        }
    }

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
    }

    private Lane laneOf(QueuedMessage copy) {
        return lanes.computeIfAbsent(copy.rank, rank -> new Lane(unit));
    }

    /** So many entries of a message are leaving the queue. */
    void taking(QueuedMessage copy, int count) {
        if (copy.kind == Kind.CALLER) {
            Lane lane = laneOf(copy);
            lane.queuedAt = lane.taking == 0 ? copy.queuedAt : lane.queuedAt;
            lane.taking += count;
        }
    }

    /** The batch is complete. The rate of a rank reflects the turns of other work. */
    void taken(long now) {
        takenAt = now;
        for (Lane lane : lanes.values()) {
            if (lane.taking > 0) {
                lane.lastBatch = lane.taking;
                lane.shedder.served(lane.taking, now - lane.queuedAt, now);
                lane.taking = 0;
            }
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
            lanes.values().forEach(lane -> lane.ahead = 0);
            boolean moves = Math.min(Math.abs(now - takenAt), proposals.waitedNanos(now)) < 2 * unit;
            String cause = heldBy == null || (moves && heldBy.isOrdinary()) ? null : heldBy.clause();
            proposals.shed(state, reserved, cause, (copy, due) -> isLate(copy, due, latency, now));
            proposals.askForDeadlines(state, unit / 2, now);
        }
        checkAt = proposals.isEmpty() ? Deadline.NEVER : Deadline.after(now, unit / 25);
        refusedAt = proposals.size() < before ? now : refusedAt;
    }

    /** The time since a command was last refused, or -1. */
    long sinceRefusal(long now) {
        return refusedAt == Deadline.NEVER ? -1 : now - refusedAt;
    }

    private boolean isLate(QueuedMessage copy, @Nullable Due due, long latency, long now) {
        Lane lane = laneOf(copy);
        LoadShedder shedder = lane.shedder;
        boolean counts = copy.kind == Kind.CALLER;
        if (due != null) {
            long waitMax = due.at - now - shedder.needed(latency, due.timeout);
            if (waitMax < 0) {
                shedder.refused(due.timeout, now);
                return true;
            }
            // The next batch is always filled, because smaller ones would lower the rate.
            long waitsFor = lane.ahead < FEW_ENTRIES ? 0 : lane.ahead - lane.lastBatch;
            if (counts && !due.admitted && shedder.refuses(waitsFor, waitMax, due.timeout, now)) {
                return true;
            }
            due.admitted = true;
            counts &= shedder.fits(waitsFor, waitMax, now);
        }
        lane.ahead += counts ? 1 : 0;
        return false;
    }
}
