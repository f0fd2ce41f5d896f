package io.murmuration.actor.table;

import io.murmuration.actor.table.TableEngine.Sweep;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.table.TableFailed;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of a table that has shrunk, without further commands. It compacts a few files, and lets the
 * checkpoint release their old versions before it continues. The tables of a node take turns, so they need room for
 * only one such step. Thread-safe.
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

    private volatile long rowBytes;
    private volatile DiskLevel disk = DiskLevel.AMPLE;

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
    }

    void start(DiskLevel level, BooleanSupplier pinned, LongConsumer resized) {
        disk = level;
        long number = starts.incrementAndGet();
        engine.schedule(() -> step(number, pinned, resized), 0);
    }

    private void step(long number, BooleanSupplier pinned, LongConsumer resized) {
        if (number != starts.get()) {
            return;
        }
        try {
            table.renewCheckpoint();
            Sweep next = pinned.getAsBoolean() ? Sweep.LATER : table.use(this::sweep);
            boolean current = table.renewCheckpoint();
            resized.accept(table.diskBytes());
            if (current && next != Sweep.DONE) {
                engine.schedule(() -> step(number, pinned, resized), next == Sweep.MORE ? 0 : RETRY_MILLIS);
            }
        } catch (TableFailed failure) {
            if (failure.kind() != TableFailed.Kind.CLOSED) {
                LOG.warn("deleted entities keep their disk space until the next snapshot ({})", failure.getMessage());
            }
        }
    }

    private Sweep sweep(TableEngine.Database database) {
        inheritedBytes = unmeasured ? database.storedBytes() : inheritedBytes;
        unmeasured = false;
        // Up to a fifth is the normal share of overwritten rows, for which only a shortage should rewrite the table.
        if (takeShrinkage(disk == DiskLevel.AMPLE ? inheritedBytes / 5 * 4 : inheritedBytes)) {
            inheritedBytes = 0;
            database.beginSweep();
        }
        return database.sweep(rowBytes);
    }

    private synchronized boolean takeShrinkage(long earlierBytes) {
        boolean shrunk = Backing.hasShrunk(Math.max(peakBytes, earlierBytes), rowBytes, disk);
        peakBytes = shrunk ? rowBytes : peakBytes;
        return shrunk;
    }
}
