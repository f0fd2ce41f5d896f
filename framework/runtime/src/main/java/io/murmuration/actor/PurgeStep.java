package io.murmuration.actor;

import io.murmuration.core.model.storage.JournalPrefix;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a purge asks of another actor of its replica. That actor answers only if the step has ended, so the Machine
 * repeats the request until then.
 */
public record PurgeStep(UUID purge, Kind kind, long index, long sequence)
        implements LogMessage, SnapshotsMessage, StoreMessage {
    public enum Kind {
        /** The Store answers with its last record, and the last index in its log. */
        MARK,
        /** Snapshots answers with the index of a durable snapshot that reaches the index. */
        SNAPSHOT,
        /**
         * Log drops the entries up to the index, and passes the step on. The Store answers with the last record that
         * this has deleted, which is before the wanted one if that also holds later entries.
         */
        DROP,
        /** Snapshots deletes all snapshots below the index, with their rows. */
        RETIRE,
        /** The Store has the node's journal rewritten. */
        SCRUB
    }

    /** The result of a step. {@code plugins} says that the files belong to another plugin. */
    public record Ended(
            PurgeStep step,
            long index,
            long sequence,
            boolean plugins,
            @Nullable String failure) implements MachineMessage {}

    public Ended ended(long atIndex, long atSequence) {
        return new Ended(this, atIndex, atSequence, false, null);
    }

    public Ended failed(String why) {
        return new Ended(this, 0, 0, false, why);
    }

    /** The Store's answer, given its last record and the last that it knows to be deleted; null while it deletes. */
    public @Nullable Ended resultIn(JournalPrefix prefix, long last, long deleted) {
        if (kind == Kind.MARK) {
            return ended(prefix.mark(last), last);
        }
        return deleted >= sequence || prefix.obsolete() < sequence ? ended(0, deleted) : null;
    }
}
