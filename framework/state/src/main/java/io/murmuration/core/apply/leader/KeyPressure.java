package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.MachineOptions;
import java.util.Collections;
import java.util.List;

/**
 * Lowers the size limit of idempotency keys in the heap while the leader's node is short of memory. It starts from the
 * logged limit, so a new leader continues where the last one stopped. Not thread-safe.
 */
final class KeyPressure {
    /** The time between two reductions, and between two looks at the memory of an idle group's node. */
    private static final long INTERVAL_NANOS = 5_000_000_000L;

    private static final long BYTES_MIN = 64 << 10;

    /** Other data never pushes the limit below this fraction of the replica's share. */
    private static final int RESERVED = 4;

    private static final List<Payload> SWEEP = Collections.nCopies(128, new Payload.NoOp());

    private final AppliedState<?> state;
    private final MachineOptions options;
    private HeapQuota room = HeapQuota.UNLIMITED;
    private long wakeAt = Deadline.NEVER;
    private boolean mayLower = true;
    private long sweptIndex;

    KeyPressure(AppliedState<?> state, MachineOptions options) {
        this.state = state;
        this.options = options;
    }

    void limitData(HeapQuota limit) {
        room = limit;
    }

    /** Whether the logged limit is below the machine's own for lack of memory. */
    static boolean hasLowered(MachineOptions options, IdempotencyKeys keys) {
        return HeapData.keysYield(options)
                && keys.retention().bytes() < options.retention().bytes();
    }

    /** Whether the node's memory may change the limit. */
    boolean applies() {
        return HeapData.keysYield(options)
                && (usedBytes() > BYTES_MIN || hasLowered(options, keys()))
                && HeapData.holdsItems(state);
    }

    /** Returns entries to append. Each entry deletes only a few dropped rows, so an idle group needs empty ones. */
    List<Payload> step(long now) {
        if (wakeAt == Deadline.NEVER || Deadline.due(wakeAt, now)) {
            mayLower = true;
            wakeAt = applies() ? Deadline.after(now, INTERVAL_NANOS) : Deadline.NEVER;
        }
        if (!keys().exceedsLimit() || state.applied().index() < sweptIndex || !applies()) {
            return List.of();
        }
        sweptIndex = state.applied().index() + SWEEP.size();
        return SWEEP;
    }

    /** Returns what to log. One reduction frees too little to end the scarcity, so the limit does not flap. */
    Retention limit(Retention wanted, long now) {
        if (!applies() || !room.isScarce()) {
            return wanted;
        }
        long reserved = Math.max(BYTES_MIN, room.share() / RESERVED);
        long bytes = keys().retention().bytes();
        if (mayLower && room.isNearlyFull() && usedBytes() > reserved && !keys().exceedsLimit()) {
            bytes = usedBytes() / 4 * 3;
            mayLower = false;
            wakeAt = Deadline.after(now, INTERVAL_NANOS);
        }
        return new Retention(wanted.millis(), Math.min(wanted.bytes(), Math.max(reserved, bytes)));
    }

    long wakeAt() {
        return wakeAt;
    }

    /** The entries of {@link #step} may never be appended. */
    void end() {
        sweptIndex = 0;
    }

    /** The least limit that would keep all keys and replies. */
    private long usedBytes() {
        return Math.max(2 * keys().keyBytes(), keys().bytes());
    }

    private IdempotencyKeys keys() {
        return state.managed().keys;
    }
}
