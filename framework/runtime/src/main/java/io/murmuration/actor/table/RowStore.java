package io.murmuration.actor.table;

import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Rows on disk, ordered by the unsigned bytes of their keys. It has no write-ahead log, so a crash may lose any write
 * that no checkpoint holds. One thread at a time writes, while others read. Failures are {@link TableFailed}.
 */
public interface RowStore extends AutoCloseable {
    /** Returns a row's value, or {@link Row#DELETED}. */
    byte[] get(byte[] key);

    /** Returns the rows from a key on, as they are now. It must not read the disk before its first row. */
    RowCursor cursor(byte[] from);

    /**
     * Like {@link #cursor}, for a reader that may take minutes. It may also show what is written before the next
     * {@link #detachScans}, and {@link #tryWrite} may refuse until then.
     */
    default RowCursor scan(byte[] from) {
        return cursor(from);
    }

    /** Fixes the rows of new scans, so that they keep no write buffer in memory. It may block. */
    default void detachScans() {}

    /** Like {@link #cursor}, for the rows before a higher key, in either order. */
    RowCursor range(byte[] from, byte[] until, boolean descending);

    /** Adds, replaces and deletes rows, which are in ascending order. */
    void write(List<Row> rows);

    /**
     * Fills a new table with a row whose key is above all earlier ones. The table must not be read or written until
     * {@link #endIngestion} has returned.
     */
    default void ingest(Row row) {
        write(List.of(row));
    }

    /** Makes the ingested rows readable. Only a checkpoint makes them durable. */
    default void endIngestion() {}

    /** Like {@link #write}, if that needs no wait and no scarce space. After false, any of the rows may be written. */
    boolean tryWrite(List<Row> rows);

    /** Passes on the live rows that are in no file yet. */
    void bufferedRows(Consumer<Row> each);

    /** At most this many deletions are in no file yet. */
    default long bufferedDeletionsMax() {
        return Long.MAX_VALUE;
    }

    /**
     * Rewrites its files without deleted and overwritten rows, while other threads read and write.
     *
     * @return tells whether the old files are gone, which earlier cursors delay. It may block
     */
    BooleanSupplier compact();

    /** The size of its files. */
    long diskBytes();

    @Override
    void close();
}
