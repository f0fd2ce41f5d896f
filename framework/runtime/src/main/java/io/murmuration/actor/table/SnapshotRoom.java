package io.murmuration.actor.table;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.Row;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.zip.Deflater;

/** Refuses the snapshot of a table on disk before it writes, because a write without space stops the replica. */
final class SnapshotRoom {
    /** For the manifests and options of a database and its checkpoint. */
    private static final long METADATA_BYTES = 256 << 10;

    private SnapshotRoom() {}

    /** Waits for compaction if that helps, and throws {@link Codec.CodecException} if the snapshot must not begin. */
    static void require(TableFiles files, WorkingTable disk, RowTable table, BooleanSupplier pinned) {
        // Folding continues after a refusal, so changes that have filled their share of the heap must be tried.
        boolean canWait = !table.isSnapshotDue();
        if (canWait && files.freeBytes() < METADATA_BYTES) {
            throw noSpace();
        }
        if (!disk.makeRoom(pinned)) {
            throw new Codec.CodecException(
                    "the data volume is nearly full; free or enlarge it, or wait until no transfer, backup or scan"
                            + " delays compaction",
                    null);
        }
        long room = files.freeBytes() - METADATA_BYTES;
        if (canWait && room < table.changesBytes() + disk.spilledBytes() && room < neededBytes(table, disk)) {
            throw noSpace();
        }
    }

    private static Codec.CodecException noSpace() {
        return new Codec.CodecException(
                "No space left on device for its changes; remove other files or enlarge the volume", null);
    }

    /** It errs on the low side, because only a snapshot lets deletions free space. */
    private static long neededBytes(RowTable table, WorkingTable disk) {
        return compressedBytes(each -> disk.unflushedRows(table, each), false) + disk.spilledDeletionBytes();
    }

    /** Unless it is {@code exact}, it omits the last block, so that a few rows count as nothing. */
    static long compressedBytes(Consumer<Consumer<Row>> rows, boolean exact) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        byte[] discarded = new byte[8 << 10];
        try {
            rows.accept(row -> {
                for (byte[] part : new byte[][] {row.key(), row.value()}) {
                    deflater.setInput(part);
                    while (!deflater.needsInput()) {
                        deflater.deflate(discarded);
                    }
                }
            });
            deflater.finish();
            while (exact && !deflater.finished()) {
                deflater.deflate(discarded);
            }
            return deflater.getBytesWritten();
        } finally {
            deflater.end();
        }
    }
}
