package io.murmuration.actor.table;

import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rows on disk of one state of a replica, from its start or an installed snapshot on. One thread at a time writes,
 * while others read.
 */
final class WorkingTable implements Backing {
    private static final int BATCH_BYTES = 1 << 20;

    /** What a row takes in the engine's write buffer besides its key and value. */
    private static final int BUFFERED_ROW_BYTES = 32;

    private final TableFiles files;
    private final TableDamage damage;
    private final ChangesBudget.Share budget;
    private final long keyBytesOfNode;
    private final Consumer<WorkingTable> earlierCloser;
    private final List<Row> batch = new ArrayList<>();
    private final RewriteSample rewrites = new RewriteSample();
    private final SpilledDeletions deletions = new SpilledDeletions();
    private int batchBytes;
    private boolean closed;

    /** Null until the first write, so that an empty replica starts without waiting for the disk. */
    private volatile TableFiles.@Nullable Table table;

    private volatile long writingIndex;
    private volatile long writtenIndex;
    private volatile long writtenRowBytes;
    private final AtomicLong spilledBytes = new AtomicLong();
    private volatile boolean imported;
    private volatile long diskBytes;
    private volatile @Nullable TableFailed failure;
    private volatile @Nullable Thread querying;

    WorkingTable(
            TableFiles files,
            TableDamage damage,
            ChangesBudget.Share budget,
            long keyBytesOfNode,
            Consumer<WorkingTable> earlierCloser) {
        this.files = files;
        this.damage = damage;
        this.budget = budget;
        this.keyBytesOfNode = keyBytesOfNode;
        this.earlierCloser = earlierCloser;
    }

    /** Starts from a checkpoint, which must hold the rows at this index. */
    void open(String checkpoint, long index) {
        TableFiles.Table copy = files.copyOf(checkpoint, true);
        adopt(copy);
        AppliedIndex.require(copy, checkpoint, index);
        diskBytes = copy.diskBytes();
    }

    /** Adds a row of a snapshot to a new table. They come in ascending order. */
    void importRow(Row row) {
        opened().ingest(row);
    }

    /** All rows of a snapshot have been added, and no checkpoint holds them. */
    void endImport() {
        TableFiles.Table filled = opened();
        filled.endIngestion();
        diskBytes = filled.diskBytes();
        imported = true;
    }

    @Override
    public void write(RowTable changed) {
        requireIntact();
        writingIndex = Math.max(writingIndex, changed.index());
        watched(() -> {
            TableFiles.Table open = table;
            if (open != null) {
                // Since a scan began, only changes that its own table holds have been written.
                open.detachScans();
            }
            changed.changesAfter(writtenIndex, this::add);
            return writeBatch();
        });
        holds(changed.rowBytes());
        writtenIndex = writingIndex;
        if (changed.heapBytes() >= changesBytesMax()) {
            // The rows in use may no longer fit into the heap.
            rewrites.reset();
        }
    }

    @Override
    public boolean spill(RowTable changed) {
        TableFiles.Table open = table;
        if (open == null || rewrites.isHot() || damage.exists() || open.isReclaiming()) {
            return false;
        }
        requireIntact();
        List<Row> rows = new ArrayList<>();
        changed.changesAfter(writtenIndex, rows::add);
        writingIndex = Math.max(writingIndex, changed.index());
        if (!watched(() -> open.tryWrite(rows))) {
            return false;
        }
        long bytes = 0;
        for (Row row : rows) {
            bytes += BUFFERED_ROW_BYTES + row.key().length + row.value().length;
        }
        spilledBytes.addAndGet(bytes);
        deletions.add(rows);
        // The engine may flush this growth. Shrinkage counts only from its snapshot on, when a sweep can follow.
        holds(Math.max(writtenRowBytes, changed.rowBytes()));
        writtenIndex = writingIndex;
        rewrites.spilled(rows, changesBytesMax());
        budget.spilled(changed.changesBytes());
        return true;
    }

    @Override
    public long spilledBytes() {
        return spilledBytes.get();
    }

    @Override
    public boolean isReclaiming() {
        TableFiles.Table open = table;
        return open != null && open.isReclaiming();
    }

    @Override
    public boolean keepsReplacedFiles() {
        TableFiles.Table open = table;
        return open != null && open.keepsReplacedFiles();
    }

    /** Passes on the rows that a checkpoint of this table would add to the files, except for spilled deletions. */
    void unflushedRows(RowTable changed, Consumer<Row> each) {
        changed.changesAfter(writtenIndex, each);
        TableFiles.Table open = table;
        if (open != null) {
            open.bufferedRows(row -> {
                if (!changed.hasChangeAfter(writtenIndex, row.key())) {
                    each.accept(row);
                }
            });
        }
    }

    /** Estimates what the spilled deletions would add to the files. */
    long spilledDeletionBytes() {
        TableFiles.Table open = table;
        return open == null ? 0 : deletions.bytesOf(open.bufferedDeletionsMax());
    }

    /** Records the size of the rows that have been opened, imported or written. */
    void holds(long rowBytes) {
        Objects.requireNonNull(table).holds(rowBytes);
        writtenRowBytes = rowBytes;
    }

    /** See {@link TableFiles.Table#makeRoom}. */
    boolean makeRoom(BooleanSupplier pinned) {
        TableFiles.Table open = table;
        return open == null || watched(() -> open.makeRoom(pinned));
    }

    /** See {@link TableFiles.Table#reclaim}. */
    void reclaim(DiskLevel disk, BooleanSupplier pinned) {
        TableFiles.Table open = table;
        if (open != null) {
            open.reclaim(disk, pinned, bytes -> diskBytes = bytes);
        }
    }

    @Override
    public long writtenRowBytes() {
        return writtenRowBytes;
    }

    /** Makes the rows durable as those at a log index, and returns the checkpoint's name. */
    String checkpoint(long index) {
        requireIntact();
        return watched(() -> {
            batch.add(AppliedIndex.row(index));
            TableFiles.Table written = writeBatch();
            String name = written.checkpoint();
            imported = false;
            spilledBytes.set(0);
            deletions.flushed();
            diskBytes = written.diskBytes();
            return name;
        });
    }

    private void add(Row change) {
        batch.add(change);
        batchBytes += change.key().length + change.value().length;
        if (batchBytes >= BATCH_BYTES) {
            writeBatch();
        }
    }

    private TableFiles.Table writeBatch() {
        TableFiles.Table open = opened();
        if (!batch.isEmpty()) {
            open.write(batch);
        }
        batch.clear();
        batchBytes = 0;
        return open;
    }

    private TableFiles.Table opened() {
        TableFiles.Table open = table;
        if (open == null) {
            open = files.create();
            adopt(open);
        }
        return open;
    }

    private synchronized void adopt(TableFiles.Table opened) {
        if (closed) {
            opened.close();
            throw TableFailed.closed();
        }
        table = opened;
    }

    @Override
    public byte[] get(byte[] key) {
        TableFiles.Table open = table;
        return open == null ? Row.DELETED : watched(() -> open.get(key));
    }

    @Override
    public RowCursor cursor(byte[] from) {
        return watchedCursor(open -> open.cursor(from));
    }

    @Override
    public RowCursor range(byte[] from, byte[] until, boolean descending) {
        return watchedCursor(open -> open.range(from, until, descending));
    }

    private RowCursor watchedCursor(Function<RowStore, RowCursor> opening) {
        TableFiles.Table open = table;
        if (open == null) {
            return RowCursor.EMPTY;
        }
        return observed(AppliedIndex.hiddenIn(watched(() -> opening.apply(open))), this::noted);
    }

    private static RowCursor observed(RowCursor rows, UnaryOperator<TableFailed> onFailure) {
        return new RowCursor() {
            @Override
            public @Nullable Row next() {
                try {
                    return rows.next();
                } catch (TableFailed failed) {
                    throw onFailure.apply(failed);
                }
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    @Override
    public RowCursor unwatchedCursor(byte[] from) {
        TableFiles.Table open = table;
        return open == null ? RowCursor.EMPTY : observed(AppliedIndex.hiddenIn(open.scan(from)), damage::report);
    }

    @Override
    public void query(Runnable reads) {
        querying = Thread.currentThread();
        try {
            reads.run();
        } finally {
            querying = null;
        }
    }

    @Override
    public String damage() {
        return damage.sentence();
    }

    /** A query only reports its failure to its caller, so the replica learns of it from here. */
    private <T> T watched(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (TableFailed failed) {
            throw noted(failed);
        }
    }

    private TableFailed noted(TableFailed failed) {
        if (failed.kind() == TableFailed.Kind.CORRUPT
                && damage.isLasting()
                && Thread.currentThread().equals(querying)) {
            return TableFailed.unreadable(failed);
        }
        if (failure == null && failed.kind() != TableFailed.Kind.CLOSED) {
            failure = failed;
        }
        return failed;
    }

    /** After a failed write, no checkpoint may claim to hold the rows. */
    private void requireIntact() {
        TableFailed failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    @Override
    public BooleanSupplier compact() {
        TableFiles.Table open = table;
        return open == null ? () -> true : open.compact();
    }

    @Override
    public long writingIndex() {
        return writingIndex;
    }

    @Override
    public long writtenIndex() {
        return writtenIndex;
    }

    @Override
    public long changesBytesMax() {
        return budget.snapshotBytes();
    }

    @Override
    public long keyBytesMax() {
        return keyBytesOfNode / budget.replicaCount();
    }

    @Override
    public TableMemory memory() {
        return budget;
    }

    @Override
    public boolean isImported() {
        return imported;
    }

    @Override
    public long diskBytes() {
        return diskBytes;
    }

    @Override
    public @Nullable TableFailed failure() {
        return failure;
    }

    @Override
    public void closeEarlier() {
        earlierCloser.accept(this);
    }

    synchronized void close() {
        closed = true;
        TableFiles.Table open = table;
        if (open != null) {
            open.close();
        }
    }
}
