package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.InvariantViolation;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Passes committed entries to the Machine ("If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied]
 * to state machine", §5.3). Each entry is passed once, in order and without gaps, and at most {@link #WINDOW_BYTES} are
 * unapplied at a time. Not thread-safe.
 */
final class ApplyWindow {
    /** How many bytes of entries may wait in the Machine. */
    static final long WINDOW_BYTES = 4L << 20;
    /** The largest slice, so that the window does not open and close all at once. */
    static final long SLICE_BYTES = 512L << 10;

    private final ArrayDeque<Slice> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean ready;
    private long fed;
    private long applied;

    private record Slice(long last, long bytes) {}

    /** The Machine has started with a state at this index. */
    void machineReady(long index) {
        if (ready) {
            throw new InvariantViolation("The Machine has started twice, at " + fed + " and at " + index + ".");
        }
        ready = true;
        fed = index;
        applied = index;
    }

    /** Pauses while a snapshot replaces the Machine's state, until the Machine reports its new index. */
    void suspend() {
        ready = false;
        waiting.clear();
        waitingBytes = 0;
    }

    /** The Machine has applied up to this index. */
    void applied(long index) {
        if (!ready) {
            // The Machine sent this before it installed the snapshot.
            return;
        }
        if (index < applied || index > fed) {
            throw new InvariantViolation("The Machine reported applied index " + index + " after " + applied
                    + ", but was given entries only up to " + fed + ".");
        }
        applied = index;
        for (Slice next = waiting.peek(); next != null && next.last() <= index; next = waiting.peek()) {
            waitingBytes -= next.bytes();
            waiting.remove();
        }
    }

    /** The last index that the Machine no longer needs. */
    long applied() {
        return applied;
    }

    /** The next slice for the Machine; empty if there is none or the window is full. */
    List<Entry> next(LogTail tail, long commit, long windowBytes) {
        if (!ready || fed >= commit || (waitingBytes > 0 && waitingBytes + tail.size(fed + 1) > windowBytes)) {
            return List.of();
        }
        List<Entry> entries = tail.slice(fed + 1, commit, Math.min(SLICE_BYTES, windowBytes - waitingBytes));
        return pass(entries, tail.bytesAfter(fed) - tail.bytesAfter(fed + entries.size()));
    }

    /** The same while it {@link #needsEvicted}. One slice is read while the Machine applies another. */
    List<Entry> next(JournalReads reads, long readBytes) {
        List<Entry> entries =
                waitingBytes > readBytes ? List.of() : reads.slice(JournalReads.Local.MACHINE, fed + 1, SLICE_BYTES);
        if (entries.isEmpty()) {
            return entries;
        }
        reads.consumed(JournalReads.Local.MACHINE, fed + entries.size());
        return pass(entries, Entry.size(entries));
    }

    /** The index of the next entry for the Machine, or 0 if there is none. */
    long nextIndex(long commit) {
        return ready && fed < commit ? fed + 1 : 0;
    }

    boolean needsEvicted(LogTail tail) {
        return ready && fed < tail.evictedTo();
    }

    /** The size of the unapplied slices that end by this index. */
    long waitingBytesUpTo(long index) {
        if (index <= applied) {
            return 0;
        }
        return index >= fed
                ? waitingBytes
                : waiting.stream()
                        .takeWhile(slice -> slice.last() <= index)
                        .mapToLong(Slice::bytes)
                        .sum();
    }

    private List<Entry> pass(List<Entry> entries, long bytes) {
        fed += entries.size();
        waiting.add(new Slice(fed, bytes));
        waitingBytes += bytes;
        return entries;
    }
}
