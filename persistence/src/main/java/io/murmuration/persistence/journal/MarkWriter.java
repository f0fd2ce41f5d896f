package io.murmuration.persistence.journal;

import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Stores the {@link DurableMark}. An update overwrites the older slot in place, so the file never grows. After a
 * failure it writes nothing more. Thread-safe.
 */
final class MarkWriter implements Closeable {

    private final SpaceRetry space;
    private final Disk.File file;
    private final Supplier<DurableMark> durable;
    private final DurableMark[] slots = new DurableMark[DurableMark.SLOTS];
    private int newest;
    private boolean stopped;

    /** Replaces the file atomically, which also repairs a corrupt one. */
    MarkWriter(Disk disk, SpaceRetry space, Path dataFolder, Supplier<DurableMark> durable) throws IOException {
        this.space = space;
        this.durable = durable;
        Arrays.fill(slots, durable.get());
        ByteBuffer content = ByteBuffer.allocate(DurableMark.SLOTS * DurableMark.SLOT_BYTES);
        for (DurableMark slot : slots) {
            content.put(slot.encode());
        }
        DiskIo.replace(disk, dataFolder, DurableMark.FILE, content.flip());
        this.file = disk.openForWriting(dataFolder.resolve(DurableMark.FILE));
    }

    /** Stores the current position, if it has changed. */
    synchronized void update() throws IOException {
        storeUnlessIn(newest);
    }

    /** Stores the final position in both slots, so that either of them is exact. */
    synchronized void finish() throws IOException {
        storeUnlessIn(newest);
        storeUnlessIn(1 - newest);
        stopped = true;
    }

    private void storeUnlessIn(int slot) throws IOException {
        DurableMark mark = durable.get();
        if (stopped || mark.equals(slots[slot])) {
            return;
        }
        stopped = true; // It stays set if the disk fails.
        newest = 1 - newest;
        space.run(() -> DiskIo.writeFully(file, mark.encode(), (long) newest * DurableMark.SLOT_BYTES));
        file.force(false);
        slots[newest] = mark;
        stopped = false;
    }

    /** Waits for a running update, which would take a closed file for a failed disk. */
    @Override
    public synchronized void close() throws IOException {
        stopped = true;
        file.close();
    }
}
