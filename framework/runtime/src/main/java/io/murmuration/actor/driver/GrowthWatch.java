package io.murmuration.actor.driver;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.StateSize;
import io.murmuration.core.model.time.Deadline;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells Log how the state grows between snapshots. Unless results are logged, a small entry can add any amount to it.
 * Not thread-safe.
 */
final class GrowthWatch {
    private static final long SLICE_STEPS = 20_000;
    private static final long PAUSE_NANOS_MIN = 5_000_000;

    /** Keeps measuring to a small part of the Machine's time. */
    private static final long PAUSE_NANOS_PER_VALUE = 5_000;

    private final ReplicaHost host;
    private LogMessage.StateMeasured told = LogMessage.StateMeasured.NONE;
    private @Nullable StateSize running;
    private long measuredIndex = -1;
    private long measuredAt;
    private long measuredValues;

    // The latest estimate, and those of the snapshot in progress and of the newest one. Each is 0 if it is unknown.
    private long bytes;
    private long savingBytes;
    private long savedBytes;

    GrowthWatch(ReplicaHost host) {
        this.host = host;
    }

    /** Called after each message. Returns when it must be called again. */
    long step(AppliedState<?> state, DiskSpace space) {
        if (state.logsResults() || space.fitsAnyState()) {
            reset();
            tell(1);
            return Deadline.NEVER;
        }
        if (isOutdated(state) && (measuredIndex < 0 || Deadline.due(dueAt(space), host.nanos()))) {
            measure(state);
        }
        tell(space.negligibleBytes());
        // A negligible state can wait for the next health probe.
        return running != null || (told.bytes() > 0 && isOutdated(state)) ? dueAt(space) : Deadline.NEVER;
    }

    private long dueAt(DiskSpace space) {
        long stretch = measuredValues > SLICE_STEPS ? space.measuringStretch(bytes) : 1;
        return Deadline.after(measuredAt, PAUSE_NANOS_MIN + PAUSE_NANOS_PER_VALUE * measuredValues * stretch);
    }

    private boolean isOutdated(AppliedState<?> state) {
        return running != null || state.applied().index() != measuredIndex;
    }

    private void measure(AppliedState<?> state) {
        StateSize size = running;
        if (size == null) {
            measuredIndex = state.applied().index();
            size = new StateSize(state.blueprint().machine().options().entities() ? null : state.state());
        }
        // Folds would modify a mutable state between two slices.
        boolean complete = size.advance(SLICE_STEPS)
                || (!state.blueprint().codec().looksImmutable(Objects.requireNonNull(state.state()))
                        && size.advance(Long.MAX_VALUE));
        running = complete ? null : size;
        bytes = complete ? size.bytes() + HeapData.storedBytes(state) : bytes;
        // The estimate of a snapshot may predate deletions, and would then hide later growth.
        // The first estimate stands in for that of a restored snapshot.
        savedBytes = savedBytes == 0 ? bytes : Math.min(savedBytes, bytes);
        measuredAt = host.nanos();
        measuredValues = complete ? size.values() : 0;
    }

    private void tell(long changeMin) {
        if (Math.abs(bytes - told.bytes()) >= changeMin || Math.abs(savedBytes - told.savedBytes()) >= changeMin) {
            told = new LogMessage.StateMeasured(bytes, savedBytes);
            host.toLog(told);
        }
    }

    void snapshotBegins() {
        savingBytes = bytes;
    }

    void snapshotEnded(boolean stored) {
        savedBytes = stored && savingBytes > 0 ? savingBytes : savedBytes;
    }

    /** Forgets all estimates, as when another member's snapshot replaces the state. */
    void reset() {
        running = null;
        measuredIndex = -1;
        bytes = 0;
        savingBytes = 0;
        savedBytes = 0;
    }
}
