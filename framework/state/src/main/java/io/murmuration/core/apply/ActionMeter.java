package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.apply.result.ResultWriter;
import io.murmuration.core.model.Payload;
import java.util.Locale;

/**
 * Claims heap for the timers, effects and events of a logged result while a dry run encodes them. A check afterwards
 * would be too late, because a fold can return one value any number of times. Not thread-safe.
 */
public final class ActionMeter {
    /** A claim grows by at least this much, so a smaller result needs none. */
    private static final int STEP_BYTES = 256 << 10;

    /** So that many small actions count too. */
    private static final int OVERHEAD_BYTES = 128;

    /** An encoded value is copied into the entry, the kept change, the journal's record, and two tables. */
    private static final int COPIES = 5;

    private final AppliedState<?> state;
    private final HeapQuota room;
    private long index;
    private long encodedBytes;
    private long count;
    private long claimedBytes;

    /** Ends the evaluation of a result for which the node has no room. */
    public static final class NoRoom extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final long bytes;

        NoRoom(String why, long bytes) {
            super(why, null, false, false);
            this.bytes = bytes;
        }

        /** Timers wait by size, so that one that never fits does not block smaller ones. */
        public String awaited() {
            return "memory for a result of at least " + (Long.highestOneBit(bytes) >> 10) + " KiB";
        }
    }

    public ActionMeter(AppliedState<?> state, HeapQuota room) {
        this.state = state;
        this.room = room;
    }

    void begin(long entryIndex) {
        index = entryIndex;
        encodedBytes = 0;
        count = 0;
        claimedBytes = 0;
    }

    /** Counts an action. It may wait for a turn, and throws if the result cannot be logged. */
    void add(int actionBytes) {
        encodedBytes += actionBytes;
        long bytes = encodedBytes + ++count * OVERHEAD_BYTES;
        if (bytes - claimedBytes < STEP_BYTES) {
            return;
        }
        if (encodedBytes >= Payload.Evaluated.RESULT_BYTES_MAX) {
            throw ResultWriter.tooLarge();
        }
        claimedBytes = bytes;
        TableMemory.ofTable(state.table()).used((int) encodedBytes);
        if (!room.claimResult(index, COPIES * bytes)) {
            throw new NoRoom(
                    String.format(
                            Locale.ROOT,
                            "Its timers, effects and events take at least %,d bytes."
                                    + " Retry later, split the work into several steps, or raise the heap.",
                            bytes),
                    bytes);
        }
    }

    /** The entry at this index gets no result. */
    public void refused(long entryIndex) {
        if (claimedBytes > 0) {
            room.releaseResult(entryIndex);
        }
    }
}
