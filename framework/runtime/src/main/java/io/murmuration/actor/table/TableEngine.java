package io.murmuration.actor.table;

import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The storage engine of all tables on a node, which share its memory. An implementation has a public constructor that
 * takes the size of that memory as a {@code long}, and throws an {@link IllegalArgumentException} with the remedy if
 * the engine cannot run. Other failures are {@link TableFailed}. Thread-safe.
 */
public interface TableEngine extends AutoCloseable {
    /** One directory of the engine. It is closed only after its cursors, and while none of its methods runs. */
    interface Database extends RowStore {
        /**
         * Makes all writes so far durable in a new directory, which later writes leave unchanged. It shares unchanged
         * data with this database if the file system allows, so its cost depends on the writes since the last one.
         */
        void checkpoint(Path directory);

        /** Whether memory and disk have room for writes that the engine may keep, or flush at any time. */
        boolean hasBufferRoom();

        /** Makes {@link #compact} fail soon, now and from now on. */
        void cancelCompaction();

        /** The size of the rows in its files before compression, including deleted and overwritten ones. */
        long storedBytes();

        /**
         * Leaves all compaction to {@link #sweep} if the node's reserve is exhausted, or if the engine's own might fill
         * the volume. Returns whether that is so, until the next call. Throws if the database must be reopened after a
         * failed compaction.
         */
        boolean conserveSpace(boolean exhausted);

        /** Whether the volume has room for new files of this size. */
        boolean fits(long bytes);

        /** Whether another snapshot might fill the volume, while cursors or a pinned checkpoint keep old files. */
        boolean mustAwaitReaders(boolean pinned);

        /** Makes {@link #sweep} drop all rows that have been deleted or overwritten so far. */
        void beginSweep();

        /** Compacts a few files, if there is room. {@code rowBytes} is the size of the live rows. */
        Sweep sweep(long rowBytes);

        /** Whether enough of a checkpoint's files have been compacted since to justify another. */
        boolean hasReplaced(Path checkpoint) throws IOException;

        /**
         * Gives a checkpoint the current files, if that frees enough space. Nothing may have been written since that
         * checkpoint. It has the same rows at every moment, so a crash does no harm.
         *
         * @param scratch a directory that does not exist, and that the caller deletes
         */
        void renew(Path checkpoint, Path scratch) throws IOException;
    }

    /** What remains to be compacted. */
    enum Sweep {
        MORE,
        /** It waits for room or for a cursor, or the engine is compacting by itself. */
        LATER,
        DONE
    }

    /** Runs a task after a delay, unless the engine is closed by then. One task runs at a time. */
    void schedule(Runnable task, long delayMillis);

    /**
     * The use of the engine's memory.
     *
     * @param hits how often a block of rows was found in the cache
     * @param misses how often one was read from a file
     * @param bytes the memory in use
     */
    record CacheUse(long hits, long misses, long bytes) {
        public static final CacheUse NONE = new CacheUse(0, 0, 0);
    }

    /** Creates an empty database in an empty directory. */
    Database create(Path directory);

    /**
     * Throws an {@link IllegalArgumentException} with the remedy if this version of the engine is too old for a
     * checkpoint. It only reads, and does not look for corruption.
     */
    void requireReadable(Path checkpoint);

    /** Opens a copy of a checkpoint in an empty directory. The two may share data, but are deleted independently. */
    Database openCopy(Path checkpoint, Path directory, boolean writable) throws IOException;

    /** It does not block, and may be called after {@link #close}. */
    CacheUse cacheUse();

    /** Called after all databases are closed. */
    @Override
    void close();
}
