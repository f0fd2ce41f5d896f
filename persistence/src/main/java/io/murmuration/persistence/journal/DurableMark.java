package io.murmuration.persistence.journal;

import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A position up to which a journal was fsynced. It is stored outside the segments, because a segment that has lost its
 * end looks just like one whose last write was torn.
 *
 * <p>It is only a lower bound. A release that does not update it leaves it valid, because each start continues in a
 * segment with a higher number. The file has two slots in separate pages, so a torn update leaves the other one intact.
 *
 * @param end the offset at which the segment's durable records end
 */
public record DurableMark(UUID journal, SegmentId segment, long end) {

    /** The file in the data directory. Releases up to 0.3.0 would refuse it in the journal's own directory. */
    public static final String FILE = "durable.mark";

    static final int SLOTS = 2;
    static final int SLOT_BYTES = 4096;

    private static final long MAGIC = 0x4D55_524D_454E_4400L; // MURMEND
    private static final int VERSION = 1;
    private static final int CHECKED_BYTES = 52;

    /** Returns the furthest intact mark of a data directory, or null if it has none. */
    public static @Nullable DurableMark read(Disk disk, Path dataFolder) throws IOException {
        Path path = dataFolder.resolve(FILE);
        if (!disk.exists(path)) {
            return null;
        }
        ByteBuffer slots = ByteBuffer.allocate(SLOTS * SLOT_BYTES);
        try (Disk.File file = disk.openForReading(path)) {
            DiskIo.readFully(file, slots, 0);
        }
        DurableMark first = decode(slots.slice(0, SLOT_BYTES));
        DurableMark second = decode(slots.slice(SLOT_BYTES, SLOT_BYTES));
        return first == null || (second != null && second.isAfter(first)) ? second : first;
    }

    private boolean isAfter(DurableMark other) {
        return segment.number() == other.segment.number() ? end > other.end : segment.number() > other.segment.number();
    }

    ByteBuffer encode() {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES).putLong(MAGIC).putInt(VERSION);
        slot.putLong(journal.getMostSignificantBits()).putLong(journal.getLeastSignificantBits());
        slot.putLong(segment.number()).putLong(segment.salt()).putLong(end);
        return slot.putInt(checksum(slot)).clear();
    }

    private static @Nullable DurableMark decode(ByteBuffer slot) {
        if (slot.getLong() != MAGIC || slot.getInt() != VERSION || slot.getInt(CHECKED_BYTES) != checksum(slot)) {
            return null;
        }
        UUID journal = new UUID(slot.getLong(), slot.getLong());
        return new DurableMark(journal, new SegmentId(slot.getLong(), slot.getLong()), slot.getLong());
    }

    private static int checksum(ByteBuffer slot) {
        CRC32C checksum = new CRC32C();
        checksum.update(slot.slice(0, CHECKED_BYTES));
        return (int) checksum.getValue();
    }
}
