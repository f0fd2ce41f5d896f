package io.murmuration.actor.table;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets any thread close a database while others use it. Native code would crash the process if it ran after that, so
 * closing waits for the calls in flight, and later ones fail. Thread-safe.
 */
final class OpenTable implements TableFiles.Table {
    private final TableEngine.Database database;
    private final TableDirectory directory;
    private final SpaceReclaimer reclaimer;
    private final Consumer<Runnable> afterClose;
    private final Runnable closer = this::close;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Set<RowCursor> cursors = ConcurrentHashMap.newKeySet();
    private final Lock writing = new ReentrantLock();
    private boolean closed;

    /** The checkpoint that has the same rows, or null. Guarded by {@link #writing}. */
    private @Nullable String checkpoint;

    private volatile @Nullable String latestCheckpoint;

    /** {@code afterClose} receives {@link #closer}. */
    OpenTable(
            TableEngine.Database database,
            @Nullable String checkpoint,
            TableDirectory directory,
            TableEngine engine,
            Consumer<Runnable> afterClose) {
        this.database = database;
        this.checkpoint = checkpoint;
        this.latestCheckpoint = checkpoint;
        this.directory = directory;
        this.reclaimer = new SpaceReclaimer(this, engine, checkpoint != null);
        this.afterClose = afterClose;
    }

    Runnable closer() {
        return closer;
    }

    private <T> T whileOpen(Supplier<T> call) {
        Lock shared = enter();
        try {
            return call.get();
        } finally {
            shared.unlock();
        }
    }

    private Lock enter() {
        Lock shared = lock.readLock();
        shared.lock();
        if (closed) {
            shared.unlock();
            throw TableFailed.closed();
        }
        return shared;
    }

    @Override
    public byte[] get(byte[] key) {
        return whileOpen(() -> database.get(key));
    }

    @Override
    public RowCursor cursor(byte[] from) {
        return guarded(() -> database.cursor(from));
    }

    @Override
    public RowCursor range(byte[] from, byte[] until, boolean descending) {
        return guarded(() -> database.range(from, until, descending));
    }

    @Override
    public RowCursor scan(byte[] from) {
        return guarded(() -> database.scan(from));
    }

    @Override
    public void detachScans() {
        whileOpen(() -> {
            database.detachScans();
            return true;
        });
    }

    private RowCursor guarded(Supplier<RowCursor> opening) {
        return whileOpen(() -> {
            RowCursor rows = opening.get();
            cursors.add(rows);
            return new Guarded(rows);
        });
    }

    private final class Guarded implements RowCursor {
        private final RowCursor rows;
        private boolean ended;

        Guarded(RowCursor rows) {
            this.rows = rows;
        }

        @Override
        public synchronized @Nullable Row next() {
            if (ended) {
                throw TableFailed.closed();
            }
            Lock shared = enter();
            try {
                return rows.next();
            } finally {
                shared.unlock();
            }
        }

        @Override
        public synchronized void close() {
            ended = true;
            lock.readLock().lock();
            try {
                if (cursors.remove(rows)) {
                    rows.close();
                }
            } finally {
                lock.readLock().unlock();
            }
        }
    }

    @Override
    public void write(List<Row> rows) {
        setCheckpoint(null);
        whileOpen(() -> {
            database.write(rows);
            reclaimer.wrote(rows);
            return true;
        });
    }

    @Override
    public void ingest(Row row) {
        whileOpen(() -> {
            database.ingest(row);
            return true;
        });
    }

    @Override
    public void endIngestion() {
        whileOpen(() -> {
            database.endIngestion();
            return true;
        });
    }

    @Override
    public boolean tryWrite(List<Row> rows) {
        if (!whileOpen(database::hasBufferRoom) || !writing.tryLock()) {
            return false;
        }
        try {
            checkpoint = null;
        } finally {
            writing.unlock();
        }
        reclaimer.wrote(rows);
        return whileOpen(() -> database.tryWrite(rows));
    }

    @Override
    public void bufferedRows(Consumer<Row> each) {
        whileOpen(() -> {
            database.bufferedRows(each);
            return true;
        });
    }

    @Override
    public long bufferedDeletionsMax() {
        return whileOpen(database::bufferedDeletionsMax);
    }

    @Override
    public boolean keepsReplacedFiles() {
        String name = latestCheckpoint;
        lock.readLock().lock();
        try {
            return !closed && name != null && database.hasReplaced(directory.pathOf(name));
        } catch (IOException | UncheckedIOException deleted) {
            return false;
        } finally {
            lock.readLock().unlock();
        }
    }

    private void setCheckpoint(@Nullable String name) {
        writing.lock();
        try {
            checkpoint = name;
        } finally {
            writing.unlock();
        }
    }

    @Override
    public boolean isReclaiming() {
        return reclaimer.isReclaiming();
    }

    @Override
    public long diskBytes() {
        return whileOpen(database::diskBytes);
    }

    @Override
    public BooleanSupplier compact() {
        reclaimer.requireRoomForRewrite();
        BooleanSupplier released = whileOpen(database::compact);
        return () -> whileOpen(released::getAsBoolean);
    }

    @Override
    public String checkpoint() {
        String name = use(directory::checkpoint);
        setCheckpoint(name);
        latestCheckpoint = name;
        return name;
    }

    @Override
    public void holds(long rowBytes) {
        reclaimer.holds(rowBytes);
    }

    @Override
    public void reclaim(DiskLevel disk, BooleanSupplier pinned, LongConsumer resized) {
        reclaimer.start(disk, pinned, resized);
    }

    @Override
    public boolean makeRoom(BooleanSupplier pinned) {
        return reclaimer.makeRoom(pinned);
    }

    <T> T use(Function<TableEngine.Database, T> call) {
        return whileOpen(() -> call.apply(database));
    }

    /** Returns false if no checkpoint has the current rows. */
    boolean renewCheckpoint() {
        // In the order in which the directory takes these locks when it closes this table.
        synchronized (directory) {
            writing.lock();
            try {
                String name = checkpoint;
                return name != null && use(open -> directory.renew(open, name));
            } finally {
                writing.unlock();
            }
        }
    }

    @Override
    public void close() {
        database.cancelCompaction();
        lock.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                cursors.forEach(RowCursor::close);
                cursors.clear();
                database.close();
                afterClose.accept(closer);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }
}
