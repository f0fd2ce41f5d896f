package io.murmuration.actor.driver;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * Holds a Machine's reads back after their turn, so that commands get as much of its time. Commands reach it in
 * batches, and one batch after each slow query would serve few of them. They give up the rest of their turn once those
 * that have waited for the reads are on their way, and the Machine has been idle for a moment. Not thread-safe.
 */
final class FoldTurn {
    private LogMessage.@Nullable ReadsYield yielded;
    private long beganAt;
    private long busyNanos;
    private long wakeAt = Deadline.NEVER;

    void begin(LogMessage.ReadsYield message, long now) {
        yielded = message;
        beganAt = now;
        busyNanos = 0;
    }

    void folded(long nanos) {
        busyNanos += nanos;
    }

    /**
     * Returns the message that resumes the reads once, when the turn is over.
     *
     * @param log knows for how long the oldest command has been queued
     */
    @Nullable
    MachineMessage end(ReplicatedLog log, long now) {
        LogMessage.ReadsYield turn = yielded;
        if (turn == null) {
            return null;
        }
        boolean backlog = log.queuedNanos(now) >= Math.max(1, now - beganAt);
        wakeAt = Deadline.after(
                beganAt,
                backlog ? turn.nanos() : Math.min(turn.nanos(), busyNanos + Math.min(busyNanos, turn.idleNanos())));
        if (!Deadline.due(wakeAt, now)) {
            return null;
        }
        yielded = null;
        wakeAt = Deadline.NEVER;
        return turn.resume();
    }

    long wakeAt() {
        return wakeAt;
    }
}
