package io.murmuration.core.log;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LocalTimeoutException;
import java.util.ArrayDeque;

/**
 * Tracks how much of the log is on disk. A write is identified by its sequence number, never by its indexes, because an
 * entry can be replaced and restored while writes are in flight. A write does not make durable the indexes that a later
 * write has replaced. Not thread-safe.
 */
final class DurabilityTracker {
    /** Generous, because a write that times out stops the replica. */
    static final long WRITE_TIMEOUT_NANOS = 60_000_000_000L;

    /** A check that runs this late indicates that the process was paused. */
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private long sequence;
    private long answered;
    private long durable;

    /** One write in flight. */
    private static final class Pending {
        final long sequence;
        long since;
        long last;

        Pending(long sequence, long since, long last) {
            this.sequence = sequence;
            this.since = since;
            this.last = last;
        }
    }

    /** Starts with a log that was read from disk. */
    DurabilityTracker(EntryId recovered) {
        durable = recovered.index();
    }

    /** The last index up to which the log in memory is on disk. */
    long durable() {
        return durable;
    }

    /** Registers a write that replaces the log from {@code first} on with entries up to {@code last}. */
    long begin(long first, long last, long now) {
        durable = Math.min(durable, first - 1);
        for (Pending earlier : pending) {
            earlier.last = Math.min(earlier.last, first - 1);
        }
        pending.add(new Pending(++sequence, now, last));
        return sequence;
    }

    /** Registers a write that does not change the entries. */
    long note(long now) {
        pending.add(new Pending(++sequence, now, 0));
        return sequence;
    }

    /** Registers the write that installs a snapshot. Entries that are kept remain as durable as they were. */
    long install(long snapshot, long kept, long now) {
        durable = Math.min(durable, kept);
        for (Pending earlier : pending) {
            earlier.last = Math.min(earlier.last, kept);
        }
        pending.add(new Pending(++sequence, now, snapshot));
        return sequence;
    }

    /** {@return the sequence number of the last completed write of any kind} */
    long answered() {
        return answered;
    }

    /** Records that this write and all earlier ones are on disk. */
    void written(long number) {
        answered = Math.max(answered, number);
        for (Pending next = pending.peek(); next != null && next.sequence <= number; next = pending.peek()) {
            durable = Math.max(durable, next.last);
            pending.remove();
        }
    }

    /** A write has completed, so the wait of the next one begins now. */
    void progressed(long now) {
        Pending next = pending.peek();
        if (next != null) {
            next.since = now;
        }
    }

    /** How long the oldest write has waited without an earlier one completing; 0 if none is in flight. */
    long oldest(long now) {
        Pending oldest = pending.peek();
        return oldest == null ? 0 : now - oldest.since;
    }

    /** When the oldest write times out. */
    long writeDeadline() {
        Pending oldest = pending.peek();
        return oldest == null ? Deadline.NEVER : oldest.since + WRITE_TIMEOUT_NANOS;
    }

    /** Stops the replica if the oldest write has timed out. */
    void check(long now) {
        Pending oldest = pending.peek();
        if (oldest == null || !Deadline.due(writeDeadline(), now)) {
            return;
        }
        if (now - writeDeadline() > PAUSE_NANOS) {
            // The whole process was paused and the reply may be in the mailbox, so restart the timeouts.
            pending.forEach(write -> write.since = now);
        } else {
            throw new LocalTimeoutException("The Store has not answered write " + oldest.sequence
                    + " for 60 s, so the replica restarts. Check this node's disk.");
        }
    }

    /** Whether no write is in flight. */
    boolean isIdle() {
        return pending.isEmpty();
    }
}
