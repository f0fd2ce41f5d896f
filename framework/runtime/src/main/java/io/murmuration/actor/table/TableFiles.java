package io.murmuration.actor.table;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * The table directory of a group, for one run of its replica. Only <i>sources</i> outlast the run: checkpoints, and the
 * files of a restore. An open table or file stays readable when its source is deleted. Failures are
 * {@link TableFailed}, as is any use after {@link #close}. Thread-safe.
 */
public interface TableFiles extends AutoCloseable {
    /** A table that is deleted when it is closed, or at the next start. */
    interface Table extends RowStore {
        /** Makes all writes so far durable in a new source, and returns its name. */
        String checkpoint();

        /** Records the size of the live rows, after they have been opened or written. */
        default void holds(long rowBytes) {}

        /**
         * Frees the space of dead rows in the background, until the next write. No table or source changes its rows.
         *
         * @param pinned whether the files must stay, because they are corrupt or a transfer or backup keeps them
         * @param resized receives the new {@link #diskBytes}
         */
        default void reclaim(DiskLevel disk, BooleanSupplier pinned, LongConsumer resized) {}

        /** Whether space is short or {@link #reclaim} has work left, so that writes should await a checkpoint. */
        boolean isReclaiming();

        /** Whether its latest checkpoint keeps files that have been compacted since. It never fails. */
        boolean keepsReplacedFiles();

        /**
         * Called before a snapshot's writes. While space is short, it blocks until compaction has caught up with those
         * of the previous one, or cannot continue. Returns false if they must wait for a reader of old files.
         */
        default boolean makeRoom(BooleanSupplier pinned) {
            return true;
        }
    }

    /** A source whose name ends with {@link TableEnvelope#FILE_SUFFIX}. */
    interface File extends AutoCloseable {
        /** Reads some bytes at an offset, and returns their number, or -1 at the end. */
        int read(long offset, byte[] into);

        @Override
        void close();
    }

    /** The free space of the volume, or {@link Long#MAX_VALUE} if it is unknown. */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    Table create();

    /** Opens a copy of a checkpoint. One that is missing counts as corrupt. */
    Table copyOf(String checkpoint, boolean writable);

    /** One that is missing counts as corrupt. */
    File open(String file);

    void delete(String source);

    /** Whether there is more than one source. */
    default boolean hasSeveralSources() {
        return false;
    }

    /** Deletes all other sources. */
    void retain(Set<String> sources);

    /** Repeats the deletions that have failed, and makes all durable. */
    default void finishDeletions() {}

    /** Closes all tables and files. */
    @Override
    void close();
}
