package io.murmuration.rocksdb;

import java.io.File;
import java.util.function.BooleanSupplier;

/** The file system of a table. One that reports no size limits nothing. Thread-safe. */
final class TableVolume {
    private static final long MARGIN_BYTES_MIN = 1 << 20;
    private static final long MARGIN_BYTES_MAX = 256 << 20;
    private static final int MARGINS = 16;
    private static final long REWRITE_BYTES_MAX = 1L << 30;

    private final File directory;
    private final long totalBytes;

    TableVolume(File directory) {
        this.directory = directory;
        this.totalBytes = directory.getTotalSpace();
    }

    /** The unit of the node's reserve. */
    long marginBytes() {
        return totalBytes == 0
                ? MARGIN_BYTES_MAX
                : Math.max(MARGIN_BYTES_MIN, Math.min(MARGIN_BYTES_MAX, totalBytes / MARGINS));
    }

    /** RocksDB ends a file where merging it into the next level would read more than this. */
    long stepBytes() {
        return Math.min(Sweeper.STEP_BYTES, marginBytes());
    }

    /** The size of a new file, so that a step can merge several. */
    long fileBytes() {
        return stepBytes() / 4;
    }

    /** Whether this much can be written, while the journal and other tables write too. */
    boolean fits(long bytes) {
        return totalBytes == 0 || directory.getUsableSpace() > bytes + Math.min(bytes, stepBytes()) / 2;
    }

    /** Returns a test for whether a compaction that begins now has lost most of the spare room of {@link #fits}. */
    BooleanSupplier runningOut() {
        long floor = totalBytes == 0 ? 0 : Math.min(directory.getUsableSpace(), stepBytes()) / 4;
        return () -> directory.getUsableSpace() < floor;
    }

    /** RocksDB's own compactions ignore the free space, and a checkpoint keeps every file that they replace. */
    boolean fitsAutomaticCompactions(long tableBytes) {
        return fits(Math.min(REWRITE_BYTES_MAX, tableBytes) + marginBytes());
    }
}
