package io.murmuration.core.log;

import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Decides when the commit index, the Machine's results, the lineage and the archivers' pin are stored. They share a
 * write with entries, so that they cost no fsync of their own; the first two are written alone only after the log has
 * been idle for T. Not thread-safe.
 */
final class MetadataWrites {

    /** Under load the commit index is stored this many times per T. */
    private static final int NOTES_PER_TIMEOUT = 10;

    private final LogState state;
    private final PendingResults results = new PendingResults();
    private Lineage storedLineage;
    private StoreRecord.PinNoted storedPin;
    private long storedCommit;
    private long nextNoteAt = Deadline.NEVER;
    private long idleAt = Deadline.NEVER;

    MetadataWrites(LogState state, Recovered recovered) {
        this.state = state;
        this.storedLineage = recovered.metadata().lineage();
        this.storedPin = recovered.metadata().pin();
        this.storedCommit = recovered.commit();
    }

    /** Starts the timers when the log opens. */
    void start(long now) {
        if (idleAt == Deadline.NEVER) {
            idleAt = Deadline.after(now, timeout());
            nextNoteAt = now;
        }
    }

    /** The records to write before entries that have just been appended in memory. */
    List<StoreRecord> beforeEntries(long now) {
        idleAt = Deadline.after(now, timeout());
        boolean commitDue = hasUnwritten() && Deadline.due(nextNoteAt, now);
        boolean lineageDue = state.hasLineage() && !state.forks().lineage().equals(storedLineage);
        if (!commitDue && !lineageDue) {
            return List.of();
        }
        List<StoreRecord> records = new ArrayList<>(2);
        if (commitDue) {
            results.drainTo(records);
            records.add(commitRecord(now));
        }
        if (lineageDue) {
            records.add(lineageRecord());
        }
        return Collections.unmodifiableList(records);
    }

    /** The records to write before a base. */
    List<StoreRecord> beforeBase() {
        if (!state.hasLineage() && storedLineage.equals(Lineage.EMPTY)) {
            return List.of();
        }
        boolean unpinned = storedPin.equals(StoreRecord.PinNoted.NONE) && !hasPinChanged();
        return unpinned ? List.of(lineageRecord()) : List.of(lineageRecord(), pinRecord());
    }

    /** Stores that archivers have begun or ceased to follow. Their progress waits for the next base. */
    void notePin(long now) {
        if (hasPinChanged()) {
            state.emit(new Effect.Write(state.durability().note(now), pinRecord(), List.of()));
        }
    }

    private boolean hasPinChanged() {
        return state.archivePins().combined().differsInMoreThanProgress(storedPin);
    }

    private StoreRecord pinRecord() {
        storedPin = state.archivePins().combined();
        return storedPin;
    }

    long wakeAt() {
        return hasUnwritten() && state.durability().isIdle() ? idleAt : Deadline.NEVER;
    }

    /** Writes the commit index and the results without entries, if either has advanced. */
    void flush(long now) {
        if (hasUnwritten()) {
            idleAt = Deadline.after(now, timeout());
            List<StoreRecord> preceding = new ArrayList<>();
            results.drainTo(preceding);
            state.emit(new Effect.Write(state.durability().note(now), commitRecord(now), preceding));
        }
    }

    PendingResults results() {
        return results;
    }

    private boolean hasUnwritten() {
        return (state.commit() > storedCommit && state.hasLineage()) || !results.isEmpty();
    }

    private StoreRecord commitRecord(long now) {
        storedCommit = state.commit();
        nextNoteAt = Deadline.after(now, timeout() / NOTES_PER_TIMEOUT);
        return new StoreRecord.CommitNoted(storedCommit);
    }

    private StoreRecord lineageRecord() {
        storedLineage = state.forks().lineage();
        return new StoreRecord.LineageNoted(storedLineage);
    }

    private long timeout() {
        return state.settings().timeoutNanos();
    }
}
