package io.murmuration.persistence.snapshot;

import io.murmuration.persistence.StorageException;
import java.lang.ref.SoftReference;
import java.nio.BufferOverflowException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Fails the load of a snapshot before it exhausts the heap, which would end the process. Thread-safe. */
final class HeapCheck {

    private static final long SPARE_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8);

    /** What all loads have read since the heap last had room. */
    private static long uncheckedBytes;

    private HeapCheck() {}

    /** Callers recognize the failure by its cause, a {@link BufferOverflowException}, without needing this module. */
    static synchronized void loaded(Path snapshot, int bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes < SPARE_BYTES / 4) {
            return;
        }
        Runtime heap = Runtime.getRuntime();
        if (heap.totalMemory() - heap.freeMemory() > heap.maxMemory() / 2 && !canAllocate()) {
            throw new StorageException(
                    "The snapshot " + snapshot + " does not fit in the heap. Raise the heap.",
                    new BufferOverflowException());
        }
        uncheckedBytes = 0;
    }

    /** The heap's use omits the gaps between blocks. The JVM clears soft references before it runs out of memory. */
    private static boolean canAllocate() {
        List<SoftReference<byte[]>> blocks = new ArrayList<>();
        for (long bytes = 0; bytes < SPARE_BYTES; bytes += SnapshotOutput.BLOCK_BYTES) {
            blocks.add(new SoftReference<>(new byte[SnapshotOutput.BLOCK_BYTES]));
            if (blocks.get(0).get() == null) {
                return false;
            }
        }
        return true;
    }
}
