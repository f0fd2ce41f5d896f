package io.murmuration.rocksdb;

import io.murmuration.actor.table.TableEngine;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** One table in RocksDB. The Raft log takes the place of its write-ahead log. */
final class RocksDatabase implements TableEngine.Database {
    /** The end of an empty range that no row follows. Keys above it are still found. */
    private static final byte[] FAR_END = {-1, -1};

    /** A follower's log takes up to two margins, and so do the changes that it holds. */
    private static final int MARGINS_PER_SNAPSHOT = 4;

    private static final long STALL_NANOS = 1_000_000;

    /** RocksDB checks the size of a write buffer only between batches. */
    private static final int BATCH_BYTES = 1 << 20;

    /** Which compactions a database was opened with. */
    enum Compactions {
        NONE,
        MANUAL,
        AUTOMATIC
    }

    private final RocksDB db;
    private final TableVolume volume;
    private final OpenFiles files;
    private final WriteBuffers buffers;
    private final ManualCompaction compaction;
    private final Sweeper sweeper;
    private final Ingestion ingestion;
    private final RecoveryVeto veto;
    private final boolean compacts;
    private final Consumer<Boolean> intact;
    final long slowStepNanos;
    private final EmptyRanges empty = new EmptyRanges();
    /** The scans that share the current write buffer, which must not grow under them. */
    private final Set<RocksCursor> newScans = ConcurrentHashMap.newKeySet();

    private final LevelSizing levels = new LevelSizing();
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final WriteOptions undelayed =
            new WriteOptions().setDisableWAL(true).setNoSlowdown(true);

    /** A scan of the whole table must not evict the entities that are in use. */
    private final ReadOptions scanning = new ReadOptions().setFillCache(false);

    /** {@code intact} receives true after a checkpoint, and false when corruption has prevented a write. */
    RocksDatabase(
            RocksDB db,
            Options format,
            OpenFiles files,
            WriteBuffers buffers,
            long slowStepNanos,
            TableVolume volume,
            Compactions compactions,
            RecoveryVeto veto,
            Consumer<Boolean> intact) {
        this.volume = volume;
        this.veto = veto;
        this.compacts = compactions != Compactions.NONE;
        this.intact = intact;
        this.files = files;
        this.buffers = buffers;
        this.slowStepNanos = slowStepNanos;
        this.db = db;
        this.compaction = new ManualCompaction(db, volume);
        this.ingestion = new Ingestion(db, format, volume);
        this.sweeper = new Sweeper(db, compaction, volume, compactions == Compactions.AUTOMATIC);
    }

    static TableFailed failure(RocksDBException cause) {
        Status status = cause.getStatus();
        String finding = String.valueOf(cause.getMessage());
        return status != null && status.getCode() == Status.Code.Corruption
                ? TableFailed.corrupt(finding, cause)
                : TableFailed.disk(finding, cause);
    }

    /**
     * A restart would meet a bad sector again, so it counts as corruption. RocksDB reports it like a process that is
     * out of file descriptors, so this tries whether another file can be read.
     */
    TableFailed readFailure(RocksDBException cause) {
        try {
            Files.readAllBytes(Path.of(db.getName(), "CURRENT"));
            return TableFailed.corrupt(String.valueOf(cause.getMessage()), cause);
        } catch (IOException notOnlyThatFile) {
            return failure(cause);
        }
    }

    @Override
    public byte[] get(byte[] key) {
        try {
            byte[] value = db.get(key);
            return value == null ? Row.DELETED : value;
        } catch (RocksDBException e) {
            throw readFailure(e);
        }
    }

    @Override
    public RocksCursor cursor(byte[] from) {
        synchronized (empty) {
            return new RocksCursor(
                    this,
                    from.length == 0 ? db.newIterator(scanning) : db.newIterator(),
                    empty.view(),
                    from,
                    FAR_END,
                    false,
                    List.of());
        }
    }

    @Override
    public RowCursor scan(byte[] from) {
        RocksCursor scan = cursor(from);
        newScans.add(scan);
        return scan;
    }

    void forget(RocksCursor closed) {
        newScans.remove(closed);
    }

    /**
     * An iterator keeps its write buffer even after a flush, so the scans move to an empty one, which is retired at
     * once. A RocksDB snapshot would instead keep deleted rows in the live files, out of reach of sweeps and purges.
     */
    @Override
    public void detachScans() {
        List<RocksCursor> scans = List.copyOf(newScans);
        scans.forEach(newScans::remove);
        if (scans.isEmpty() || !sweeper.isAutomatic() || !buffers.fitOn(volume)) {
            return;
        }
        try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            db.flush(waiting);
            for (RocksCursor scan : scans) {
                scan.refresh();
            }
            // A flush skips an empty buffer.
            write(List.of(new Row(ManualCompaction.UNUSED_KEY, Row.DELETED)), true);
            db.flush(waiting);
        } catch (RocksDBException e) {
            throw writeFailure(e);
        }
    }

    @Override
    public RowCursor range(byte[] from, byte[] until, boolean descending) {
        Slice lower = new Slice(from);
        Slice upper = new Slice(until);
        // The bounds keep RocksDB from stepping over deleted keys beyond them.
        ReadOptions bounded = new ReadOptions().setIterateLowerBound(lower).setIterateUpperBound(upper);
        synchronized (empty) {
            return new RocksCursor(
                    this,
                    db.newIterator(bounded),
                    empty.view(),
                    from,
                    until,
                    descending,
                    List.of(bounded, lower, upper));
        }
    }

    @Override
    public void write(List<Row> rows) {
        try {
            write(rows, true);
        } catch (RocksDBException e) {
            throw writeFailure(e);
        }
    }

    @Override
    public void ingest(Row row) {
        try {
            ingestion.add(row);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void endIngestion() {
        try {
            ingestion.endFile();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void bufferedRows(Consumer<Row> each) {
        try (ReadOptions buffered = new ReadOptions().setReadTier(ReadTier.MEMTABLE_TIER);
                RocksIterator rows = db.newIterator(buffered)) {
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                each.accept(new Row(rows.key(), rows.value()));
            }
        }
    }

    @Override
    public long bufferedDeletionsMax() {
        return property("rocksdb.num-deletes-active-mem-table") + property("rocksdb.num-deletes-imm-mem-tables");
    }

    @Override
    public boolean hasBufferRoom() {
        return newScans.isEmpty() && sweeper.isAutomatic() && buffers.haveRoom(volume);
    }

    @Override
    public boolean tryWrite(List<Row> rows) {
        try {
            write(rows, false);
            return true;
        } catch (RocksDBException e) {
            if (isStall(e)) {
                return false;
            }
            throw writeFailure(e);
        }
    }

    private void write(List<Row> rows, boolean waits) throws RocksDBException {
        empty.beginWrite(rows);
        try {
            for (Iterator<Row> rest = rows.iterator(); rest.hasNext(); ) {
                try (WriteBatch batch = new WriteBatch()) {
                    fill(batch, rest);
                    if (waits) {
                        apply(batch);
                    } else {
                        db.write(undelayed, batch);
                    }
                    levels.written(batch.getDataSize());
                }
            }
        } finally {
            empty.endWrite();
        }
    }

    private static void fill(WriteBatch batch, Iterator<Row> rows) throws RocksDBException {
        for (long bytes = 0; bytes < BATCH_BYTES && rows.hasNext(); ) {
            Row row = rows.next();
            bytes += row.key().length + row.value().length;
            if (row.isDeleted()) {
                batch.delete(row.key());
            } else {
                batch.put(row.key(), row.value());
            }
        }
    }

    private static boolean isStall(RocksDBException cause) {
        Status status = cause.getStatus();
        return status != null && status.getCode() == Status.Code.Incomplete;
    }

    /** Once a compaction has failed, RocksDB refuses a write that it would otherwise delay until a flush has ended. */
    private void apply(WriteBatch batch) throws RocksDBException {
        while (true) {
            try {
                db.write(unlogged, batch);
                return;
            } catch (RocksDBException e) {
                if (!isStall(e) || !veto.wasUsed() || compaction.isCancelled()) {
                    throw e;
                }
                LockSupport.parkNanos(STALL_NANOS);
            }
        }
    }

    @Override
    public void checkpoint(Path directory) {
        // Otherwise the flush may wait for a compaction that never finds room.
        try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            levels.adjust(db, volume.marginBytes());
            db.flush(waiting);
            CheckpointFiles.create(db, directory);
            intact.accept(true);
        } catch (RocksDBException e) {
            throw writeFailure(e);
        } catch (IOException e) {
            throw TableFailed.disk(e.toString(), e);
        }
    }

    private TableFailed writeFailure(RocksDBException cause) {
        TableFailed failure = failure(cause);
        if (failure.kind() == TableFailed.Kind.CORRUPT) {
            intact.accept(false);
        }
        return failure;
    }

    @Override
    public boolean hasReplaced(Path checkpoint) throws IOException {
        return CheckpointRenewal.isWorthwhile(checkpoint, db);
    }

    @Override
    public void renew(Path checkpoint, Path scratch) throws IOException {
        if (!hasReplaced(checkpoint)) {
            return;
        }
        try {
            CheckpointFiles.create(db, scratch);
        } catch (RocksDBException e) {
            throw failure(e);
        }
        for (CheckpointRenewal.Step step : CheckpointRenewal.steps(checkpoint, scratch)) {
            step.run();
        }
    }

    @Override
    public long storedBytes() {
        try {
            Map<String, String> sums = db.getMapProperty("rocksdb.aggregated-table-properties");
            return Long.parseLong(sums.getOrDefault("raw_key_size", "0"))
                    + Long.parseLong(sums.getOrDefault("raw_value_size", "0"));
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public boolean conserveSpace(boolean exhausted) {
        boolean failed = property("rocksdb.background-errors") > 0;
        boolean recovering = failed && !veto.wasUsed();
        try (WriteBatch nothing = new WriteBatch()) {
            boolean conserves = compacts && sweeper.conserve(exhausted || recovering);
            if (failed) {
                // Reports any error that also prevents writes, such as corruption.
                apply(nothing);
            }
            if (recovering) {
                // Until it is reopened, RocksDB wants room for all inputs of a compaction, even if they are dead.
                throw TableFailed.disk("No space left on device during an earlier compaction", null);
            }
            return conserves;
        } catch (RocksDBException e) {
            throw writeFailure(e);
        }
    }

    @Override
    public boolean fits(long bytes) {
        return volume.fits(bytes);
    }

    @Override
    public boolean mustAwaitReaders(boolean pinned) {
        try {
            return (pinned || sweeper.waitsForCursors()) && !volume.fits(MARGINS_PER_SNAPSHOT * volume.marginBytes());
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void beginSweep() {
        sweeper.begin();
    }

    @Override
    public TableEngine.Sweep sweep(long rowBytes) {
        try {
            return compacts ? sweeper.step(rowBytes) : TableEngine.Sweep.DONE;
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public BooleanSupplier compact() {
        return compaction.run();
    }

    @Override
    public void cancelCompaction() {
        compaction.cancel();
    }

    @Override
    public long diskBytes() {
        return property("rocksdb.live-sst-files-size");
    }

    long property(String name) {
        try {
            return db.getLongProperty(name);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        files.remove(db);
        ingestion.close();
        db.close();
        veto.close();
        unlogged.close();
        undelayed.close();
        scanning.close();
    }
}
