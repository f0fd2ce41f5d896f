package io.murmuration.core.log;

import io.murmuration.core.log.QueuedMessage.Kind;
import io.murmuration.core.model.time.Deadline;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Limits the leader's unapplied entries to what the group commits and folds in a short time. The rest waits in the
 * queue, from which a command can still be refused. It lasts for one term. Not thread-safe.
 *
 * <p>The time of the folds gives one limit. The latency gives another, which covers slow disks and links, and groups
 * that share a thread. The fixed part of a commit does not count, because it is best met with large batches.
 */
final class LogWindow {
    /** The limit until this leader has measured its folds, unless they are known to be slow. */
    private static final int INITIAL_ENTRIES = 32;

    /** One entry is replicated while the other is folded. */
    private static final int ENTRIES_MIN = 2;

    /** The commit of this many entries is taken for the fixed delay. */
    private static final int FEW_ENTRIES = 16;

    private final long unit;

    private final Map<Kind, Folds> folds = new EnumMap<>(Kind.class);

    /** The entries of earlier terms are not measured, because their results may be in the log. */
    private long measuredTo;

    // The batch that is being timed: when it has left the queue and was appended, its last index or 0, and the
    // unapplied entries up to that.
    private long beganAt = Deadline.NEVER;
    private long appendedAt = Deadline.NEVER;
    private long timed;
    private long entries;

    private long commitNanos;
    private long commitNanosBefore;
    private long latency;
    private long latencyBefore;
    private long fixedNanos = Long.MAX_VALUE;
    private double limitByCommit = Integer.MAX_VALUE;
    private double limitByLatency = Integer.MAX_VALUE;

    // The first of the consecutive commits that were too slow.
    private long slowEntries;
    private long slowNanos;

    private boolean full;

    /** Decaying sums. */
    private final class Folds {
        double nanos = unit / 5.0;
        double count;

        Folds(long entryNanos) {
            count = Math.min(INITIAL_ENTRIES, nanos / Math.max(1, entryNanos));
        }
    }

    /** {@code entryNanos} is what an entry has cost before this term, or 0. */
    LogWindow(long electionTimeoutNanos, long firstIndex, long entryNanos) {
        this.unit = electionTimeoutNanos;
        for (Kind kind : Kind.values()) {
            folds.put(kind, new Folds(entryNanos));
        }
        this.measuredTo = firstIndex;
    }

    /** How many entries the next batch may have. Those that are being replicated do not occupy the Machine. */
    int room(Kind kind, long unapplied) {
        Folds recent = Objects.requireNonNull(folds.get(kind));
        double perNano = recent.count / Math.max(1, recent.nanos);
        int byFolds =
                Math.max(ENTRIES_MIN, (int) ((unit / 5.0 + 2.0 * Math.min(commitNanos, commitNanosBefore)) * perNano));
        // A wait for a thread shortens only folds that take time themselves.
        double shared = Math.max(limitByLatency, unit / 100.0 * perNano);
        int byLatency = Math.max(ENTRIES_MIN, (int) Math.min(limitByCommit, shared));
        long room = Math.min(byFolds / 2, Math.min(byFolds, byLatency) - unapplied);
        full = room <= 0;
        return full ? 0 : (int) room;
    }

    long measuredTo() {
        return measuredTo;
    }

    /** Whether the last batch found no room. */
    boolean isFull() {
        return full;
    }

    /** A batch leaves the queue, for its dry run or for the log. */
    void began(long now) {
        beganAt = timed == 0 ? now : beganAt;
    }

    void appended(long last, long applied, long now) {
        if (timed == 0 && beganAt != Deadline.NEVER) {
            timed = last;
            entries = last - applied;
            appendedAt = now;
        }
    }

    void committed(long index, long now) {
        if (appendedAt == Deadline.NEVER || index < timed) {
            return;
        }
        long nanos = now - appendedAt;
        commitNanosBefore = commitNanos;
        commitNanos = nanos;
        appendedAt = Deadline.NEVER;
        boolean fewerDidNotHelp = entries <= 0.7 * slowEntries && nanos >= 0.85 * slowNanos;
        fixedNanos = entries <= FEW_ENTRIES || fewerDidNotHelp ? nanos : Math.min(fixedNanos, nanos);
        if (fitting(nanos) >= entries) {
            slowEntries = 0;
        } else if (slowEntries == 0) {
            slowEntries = entries;
            slowNanos = nanos;
        }
    }

    /** The Machine has spent this time on folds and dry runs since its last report. */
    void applied(Kind kind, long index, long busyNanos, long now) {
        if (index > measuredTo) {
            double kept = 1 / (1.25 + 10.0 * busyNanos / unit);
            Folds recent = Objects.requireNonNull(folds.get(kind));
            recent.nanos = recent.nanos * kept + busyNanos;
            recent.count = recent.count * kept + (index - measuredTo);
            measuredTo = index;
        }
        if (timed != 0 && index >= timed) {
            latencyBefore = latency;
            latency = now - beganAt;
            limitByCommit = Math.max(FEW_ENTRIES, fitting(commitNanos));
            limitByLatency = fitting(latency);
            timed = 0;
            beganAt = Deadline.NEVER;
        }
    }

    /** How many entries would take a short time, if the timed ones have taken this long. */
    private double fitting(long nanos) {
        return entries * (unit / 2.0 + 2.0 * fixedNanos) / Math.max(1, nanos - fixedNanos);
    }

    /**
     * The expected time from leaving the queue to being applied. One long measurement may be a pause, which delays only
     * what was in flight, so it counts for no more than the window aims at.
     */
    long latency() {
        return Math.min(latency, Math.max(latencyBefore, unit / 2));
    }
}
