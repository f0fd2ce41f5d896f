package io.murmuration.core.apply.entities;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows on disk below a {@link RowTable}. There is only one version of them: a snapshot writes a table's changes
 * while later tables are being read. Those have every such key among their own changes, so they never see a write.
 * Reads may block, and throw {@link TableFailed}. Thread-safe.
 */
public interface Backing {
    /** Whether rows have lost enough of their size to justify a snapshot and a compaction. */
    static boolean hasShrunk(long bytesBefore, long bytes, DiskLevel disk) {
        int parts = disk.reaches(DiskLevel.FULL) ? 4096 : disk == DiskLevel.LOW ? 128 : 16;
        return bytesBefore - bytes >= Math.max(256 << 10, bytesBefore / parts);
    }

    /** Returns a row's value, or {@code Row.DELETED}. */
    byte[] get(byte[] key);

    /** Returns a cursor without blocking. Later writes do not affect it. */
    RowCursor cursor(byte[] from);

    /** Like {@link #cursor}, for the rows before a higher key, in either order. */
    RowCursor range(byte[] from, byte[] until, boolean descending);

    /**
     * A cursor whose exceptions become the {@link #damage} instead of the {@link #failure}, so that a replica does not
     * stop for a corrupt block that no request needs.
     */
    RowCursor unwatchedCursor(byte[] from);

    /** The index of the latest table whose changes have begun to be written. Earlier tables are no longer readable. */
    long writingIndex();

    /** The index of the latest table whose changes are all written. */
    long writtenIndex();

    /** The size of the live rows at the last {@link #write}, or at a later {@link #spill} if that was larger. */
    long writtenRowBytes();

    /** The heap that changes may take before a snapshot is due. */
    long changesBytesMax();

    /** This replica's share of the node's disk space for idempotency keys. */
    long keyBytesMax();

    TableMemory memory();

    /** Writes the changes of a table that is based on these rows, on one thread at a time. That is not durable. */
    void write(RowTable changed);

    /**
     * Like {@link #write}, but only into the engine's write buffer. Returns false if that would wait for the disk, or
     * if the changes are better kept in the heap. Earlier tables may be unreadable even then.
     */
    boolean spill(RowTable changed);

    /** The memory that spills have taken in the write buffer since the last checkpoint. */
    long spilledBytes();

    /** Whether disk space is to be freed, which works only while the last checkpoint has all written rows. */
    boolean isReclaiming();

    /** Whether a new checkpoint would free files that the engine has compacted. It lists a directory. */
    boolean keepsReplacedFiles();

    /** Rewrites the files without deleted and overwritten rows. The result tells whether the old files are gone. */
    BooleanSupplier compact();

    /** Whether the rows were imported from another form of snapshot, so that a restart would import them again. */
    boolean isImported();

    /** The size of the files as of the last snapshot. It does not block. */
    long diskBytes();

    /** The first failure on any thread, or null. */
    @Nullable
    TableFailed failure();

    /** Describes the corruption with which the replica continues, or is empty. */
    String damage();

    /** Runs reads that change nothing, on the Machine's thread. They may throw {@link TableFailed.Kind#UNREADABLE}. */
    void query(Runnable reads);

    /** Closes the replica's earlier tables, which this one has replaced. It may block. */
    void closeEarlier();
}
