package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Queues snapshots for saving, one at a time, so that the store's answer is unambiguous. It holds at most two, one
 * taken locally and one downloaded, because neither kind starts again before the previous one has finished. Not
 * thread-safe.
 */
final class SaveQueue {
    private final ArrayDeque<Job> waiting = new ArrayDeque<>();
    private @Nullable Job inFlight;

    /** A snapshot to save, either {@code pulled} from another node or taken locally. */
    record Job(EntryId last, Blocks bytes, long checksum, boolean pulled) {}

    void add(Job job) {
        waiting.add(job);
    }

    /** Starts and returns the next job; null if one is in flight or none is queued. */
    @Nullable
    Job next() {
        if (inFlight == null) {
            inFlight = waiting.poll();
            return inFlight;
        }
        return null;
    }

    /** Finishes the job in flight, after the store has answered or when no save is needed. */
    Job ended(long index) {
        Job job = inFlight;
        if (job == null || job.last().index() != index) {
            throw new InvariantViolation("The snapshot store answered a save at index " + index + ", but "
                    + (job == null ? "none" : "one at index " + job.last().index()) + " is in flight.");
        }
        inFlight = null;
        return job;
    }
}
