package io.murmuration.actor.table;

import io.murmuration.actor.table.TableEngine.Sweep;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableFailed;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of deleted rows, and in a shortage that of overwritten ones, without further commands. It
 * compacts a few files, and lets the checkpoint release their old versions before it continues. The tables of a node
 * take turns, so they need room for only one such step. Thread-safe.
 */
final class SpaceReclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);
    private static final long RETRY_MILLIS = 250;

    private final OpenTable table;
    private final TableEngine engine;

    /** The number of the latest start. The steps of earlier ones end. */
    private final AtomicLong starts = new AtomicLong();

    /** The largest size of the live rows since the last sweep began. */
    private long peakBytes;

    /** How much of the shrinkage since then has been followed by as many written bytes. */
    private long offsetBytes;

    /** The size of the live rows when overwrites last began a sweep, plus all that was written since. */
    private long accumulatedBytes;

    /** The size of the files before the previous snapshot's writes. */
    private volatile long settledBytes;

    private volatile long rowBytes;
    private volatile DiskLevel disk = DiskLevel.AMPLE;
    private volatile boolean sweeping;

    /** Whether an earlier run may have left dead rows. Only the engine's thread changes it. */
    private boolean unmeasured;

    /** The size of the live and dead rows that an earlier run has left, until a sweep begins. */
    private long inheritedBytes;

    SpaceReclaimer(OpenTable table, TableEngine engine, boolean reopened) {
        this.table = table;
        this.engine = engine;
        this.unmeasured = reopened;
    }

    synchronized void holds(long bytes) {
        rowBytes = bytes;
        peakBytes = Math.max(peakBytes, bytes);
        offsetBytes = Math.min(peakBytes - bytes, offsetBytes);
        accumulatedBytes = Math.max(accumulatedBytes, bytes);
    }

    synchronized void wrote(List<Row> rows) {
        long liveBytes = 0;
        for (Row row : rows) {
            long bytes = Row.size(row.key(), row.value());
            accumulatedBytes += bytes;
            liveBytes += row.isDeleted() ? 0 : bytes;
        }
        offsetBytes = Math.min(peakBytes - rowBytes, offsetBytes + liveBytes);
    }

    /**
     * The size from which a shrinkage counts. A busy table must not be rewritten whenever its keys expire faster than
     * they arrive, which lowers its throughput further. Its compactions may not reach the dead rows, so that holds only
     * while space is ample and most of the table is left.
     */
    private long referenceBytes() {
        return disk == DiskLevel.AMPLE && rowBytes > peakBytes / 2 ? peakBytes - offsetBytes : peakBytes;
    }

    synchronized boolean isReclaiming() {
        return disk != DiskLevel.AMPLE || sweeping || Backing.hasShrunk(referenceBytes(), rowBytes, disk);
    }

    /** See {@link TableFiles.Table#makeRoom}. The log's limit passes the delay on to the leader and its callers. */
    boolean makeRoom(BooleanSupplier pinned) {
        Sweep next = Sweep.MORE;
        while (next == Sweep.MORE && conservesSpace() && table.diskBytes() > settledBytes) {
            CompletableFuture<Sweep> turn =
                    CompletableFuture.supplyAsync(() -> advance(pinned, bytes -> {}), task -> engine.schedule(task, 0));
            // A closed engine drops its tasks, and the table then throws.
            do {
                next = turn.copy()
                        .completeOnTimeout(Sweep.MORE, RETRY_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
            } while (!turn.isDone() && conservesSpace());
        }
        settledBytes = table.diskBytes();
        // A reader ends by itself. Without one, only the deletions among the next writes can free space.
        boolean read = disk == DiskLevel.EXHAUSTED && pinned.getAsBoolean();
        return disk != DiskLevel.EXHAUSTED || !table.use(database -> database.mustAwaitReaders(read));
    }

    private boolean conservesSpace() {
        return table.use(database -> database.conserveSpace(disk == DiskLevel.EXHAUSTED));
    }

    void requireRoomForRewrite() {
        long bytes = Math.min(rowBytes, table.diskBytes());
        if (!table.use(database -> database.fits(bytes))) {
            throw TableFailed.disk("No space left on device for rewriting " + bytes + " bytes", null);
        }
    }

    void start(DiskLevel level, BooleanSupplier pinned, LongConsumer resized) {
        disk = level;
        long number = starts.incrementAndGet();
        engine.schedule(() -> step(number, pinned, resized), 0);
    }

    private void step(long number, BooleanSupplier pinned, LongConsumer resized) {
        Sweep next = number == starts.get() ? advance(pinned, resized) : Sweep.DONE;
        if (next != Sweep.DONE) {
            engine.schedule(() -> step(number, pinned, resized), next == Sweep.MORE ? 0 : RETRY_MILLIS);
        }
    }

    private Sweep advance(BooleanSupplier pinned, LongConsumer resized) {
        try {
            boolean flushed = table.renewCheckpoint();
            // A sweep that began amid a snapshot's writes would miss those that are in no file yet.
            boolean scarce = (conservesSpace() || disk.reaches(DiskLevel.FULL)) && flushed;
            Sweep next = pinned.getAsBoolean() ? Sweep.LATER : table.use(database -> sweep(database, scarce));
            boolean current = table.renewCheckpoint();
            resized.accept(table.diskBytes());
            return current ? next : Sweep.DONE;
        } catch (TableFailed failure) {
            if (failure.kind() != TableFailed.Kind.CLOSED) {
                LOG.warn("deleted entities keep their disk space until the next snapshot ({})", failure.getMessage());
            }
            return Sweep.DONE;
        }
    }

    private Sweep sweep(TableEngine.Database database, boolean scarce) {
        inheritedBytes = unmeasured ? database.storedBytes() : inheritedBytes;
        unmeasured = false;
        // The files of a busy table can be almost half dead, for which only a shortage should rewrite it at a restart.
        if (takeShrinkage(disk == DiskLevel.AMPLE ? inheritedBytes / 15 * 8 : inheritedBytes)) {
            inheritedBytes = 0;
            database.beginSweep();
        }
        Sweep next = database.sweep(rowBytes);
        if (next == Sweep.DONE) {
            sweeping = false;
        }
        // Only between sweeps, because each begins at the first key.
        if (next != Sweep.MORE && scarce && takeOverwrites()) {
            database.beginSweep();
            return Sweep.MORE;
        }
        return next;
    }

    private synchronized boolean takeOverwrites() {
        boolean worthwhile = Backing.hasShrunk(accumulatedBytes, rowBytes, DiskLevel.FULL);
        accumulatedBytes = worthwhile ? rowBytes : accumulatedBytes;
        return worthwhile;
    }

    private synchronized boolean takeShrinkage(long earlierBytes) {
        boolean shrunk = Backing.hasShrunk(Math.max(referenceBytes(), earlierBytes), rowBytes, disk);
        peakBytes = shrunk ? rowBytes : peakBytes;
        offsetBytes = shrunk ? 0 : offsetBytes;
        sweeping |= shrunk;
        return shrunk;
    }
}
