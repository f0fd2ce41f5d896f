package io.murmuration.data.archive;

import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.data.BackupRows;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of an offline replay, in temporary files, because the command-line tool has no RocksDB. Each write adds a
 * {@link SortedRun}, and runs of a similar size are merged. No cursor may be open during a write. Not thread-safe.
 */
final class ScratchRows implements Backing, Closeable {
    private static final byte[] FIRST_KEY = {};

    private final Path directory;
    private final long changesBytesMax;

    /** Newest first. */
    private final List<SortedRun> runs = new ArrayList<>();

    private long writtenIndex;

    ScratchRows(Path directory, long changesBytesMax) {
        this.directory = directory;
        this.changesBytesMax = changesBytesMax;
    }

    /** Takes the rows of a backup, and returns the table over them. */
    RowTable load(BackupRows backup, long expectedBytes, RowTable empty) throws IOException {
        SortedRun run = newRun(expectedBytes);
        long entities = 0;
        long bytes = 0;
        for (Row row = backup.next(); row != null; row = backup.next()) {
            run.add(row);
            entities += Row.isEntity(row.key()) ? 1 : 0;
            bytes += Row.size(row.key(), row.value());
        }
        run.finish();
        return empty.over(this, entities, bytes);
    }

    private SortedRun newRun(long expectedBytes) throws IOException {
        runs.add(0, new SortedRun(directory, expectedBytes));
        return runs.get(0);
    }

    @Override
    public void write(RowTable changed) {
        try {
            List<Row> changes = new ArrayList<>();
            changed.changesAfter(writtenIndex, changes::add);
            SortedRun run = newRun(changed.changesBytes());
            for (Row row : changes) {
                run.add(row);
            }
            run.finish();
            writtenIndex = changed.index();
            while (runs.size() > 1 && 2 * runs.get(0).bytes() >= runs.get(1).bytes()) {
                mergeNewest();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void mergeNewest() throws IOException {
        List<SortedRun> two = List.copyOf(runs.subList(0, 2));
        RowCursor rows = merged(two, FIRST_KEY, null, false, runs.size() > 2);
        SortedRun run = newRun(two.get(0).bytes() + two.get(1).bytes());
        for (Row row = rows.next(); row != null; row = rows.next()) {
            run.add(row);
        }
        run.finish();
        runs.removeAll(two);
        for (SortedRun old : two) {
            old.close();
        }
    }

    private static RowCursor merged(
            List<SortedRun> runs, byte[] start, byte @Nullable [] end, boolean descending, boolean withDeletions) {
        List<SortedRun.Cursor> cursors =
                runs.stream().map(run -> run.cursor(start, descending)).toList();
        return () -> {
            Row row = next(cursors, end, descending);
            while (row != null && row.isDeleted() && !withDeletions) {
                row = next(cursors, end, descending);
            }
            return row;
        };
    }

    /** Of equal keys, the newest run has the value. */
    private static @Nullable Row next(List<SortedRun.Cursor> cursors, byte @Nullable [] end, boolean descending) {
        SortedRun.Stored best = null;
        SortedRun holder = null;
        for (SortedRun.Cursor cursor : cursors) {
            SortedRun.Stored row = cursor.peek();
            if (row != null
                    && (best == null || Arrays.compareUnsigned(row.key(), best.key()) * (descending ? -1 : 1) < 0)) {
                best = row;
                holder = cursor.run();
            }
        }
        if (best == null
                || holder == null
                || (end != null && (Arrays.compareUnsigned(best.key(), end) < 0) == descending)) {
            return null;
        }
        for (SortedRun.Cursor cursor : cursors) {
            SortedRun.Stored row = cursor.peek();
            if (row != null && Arrays.equals(row.key(), best.key())) {
                cursor.skip();
            }
        }
        return new Row(best.key(), holder.valueOf(best));
    }

    @Override
    public byte[] get(byte[] key) {
        for (SortedRun run : runs) {
            SortedRun.Stored row = run.cursor(key, false).peek();
            if (row != null && Arrays.equals(row.key(), key)) {
                return run.valueOf(row);
            }
        }
        return Row.DELETED;
    }

    @Override
    public RowCursor cursor(byte[] from) {
        return merged(runs, from, null, false, false);
    }

    @Override
    public RowCursor range(byte[] from, byte[] until, boolean descending) {
        return merged(runs, descending ? until : from, descending ? from : until, descending, false);
    }

    @Override
    public RowCursor unwatchedCursor(byte[] from) {
        return cursor(from);
    }

    @Override
    public long writingIndex() {
        return writtenIndex;
    }

    @Override
    public long writtenIndex() {
        return writtenIndex;
    }

    @Override
    public long changesBytesMax() {
        return changesBytesMax;
    }

    @Override
    public TableMemory memory() {
        return TableMemory.UNLIMITED;
    }

    @Override
    public void query(Runnable reads) {
        reads.run();
    }

    @Override
    public void close() throws IOException {
        for (SortedRun run : runs) {
            run.close();
        }
    }

    // The rest concerns the snapshots, the disk space and the failures of a running replica.

    @Override
    public long writtenRowBytes() {
        return 0;
    }

    @Override
    public long keyBytesMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean spill(RowTable changed) {
        return false;
    }

    @Override
    public long spilledBytes() {
        return 0;
    }

    @Override
    public boolean isReclaiming() {
        return false;
    }

    @Override
    public boolean keepsReplacedFiles() {
        return false;
    }

    @Override
    public BooleanSupplier compact() {
        return () -> true;
    }

    @Override
    public boolean isImported() {
        return false;
    }

    @Override
    public long diskBytes() {
        return runs.stream().mapToLong(SortedRun::bytes).sum();
    }

    @Override
    public @Nullable TableFailed failure() {
        return null;
    }

    @Override
    public String damage() {
        return "";
    }

    @Override
    public void closeEarlier() {}
}
