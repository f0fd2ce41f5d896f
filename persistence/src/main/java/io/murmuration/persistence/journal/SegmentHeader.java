package io.murmuration.persistence.journal;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * The first 64 bytes of a segment file.
 *
 * <p>A file gets its final name only after its header and everything before {@code durableTo} were fsynced, so
 * corruption there is never a torn write.
 *
 * @param journal the identity of the journal to which it belongs
 * @param durableTo the offset up to which the file was durable before it got its name
 * @param recycled whether the file is a reused segment, whose old records may follow the new ones; otherwise only zeros
 *     follow
 */
public record SegmentHeader(SegmentId id, UUID journal, long durableTo, boolean recycled) {

    public static final int BYTES = 64;
    /** Version 2 adds copied records, which a reader of version 1 would mistake for corruption. */
    static final int VERSION = 2;

    private static final long MAGIC = 0x4D55_524D_5741_4C00L; // MURMWAL
    private static final int CHECKED_BYTES = BYTES - Integer.BYTES;

    ByteBuffer encode(Checksum checksum) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BYTES);
        buffer.putLong(MAGIC).putInt(VERSION).putInt(BYTES).putLong(id.number()).putLong(id.salt());
        buffer.putLong(journal.getMostSignificantBits()).putLong(journal.getLeastSignificantBits());
        buffer.putLong(durableTo).putInt(recycled ? 1 : 0);
        checksum.reset();
        checksum.update(buffer.duplicate().flip());
        return buffer.putInt((int) checksum.getValue()).flip();
    }

    /**
     * Reads a header.
     *
     * @return the header, or a description of what is wrong with it
     */
    public static Parsed decode(ByteBuffer buffer, Checksum checksum) {
        if (buffer.remaining() < BYTES) {
            return Parsed.wrong("the file is shorter than a segment header, so it was never written by a journal.");
        }
        int start = buffer.position();
        if (buffer.getLong(start) != MAGIC) {
            return Parsed.wrong("the file does not begin with a Murmuration segment header.");
        }
        checksum.reset();
        checksum.update(buffer.slice(start, CHECKED_BYTES));
        if ((int) checksum.getValue() != buffer.getInt(start + CHECKED_BYTES)) {
            return Parsed.wrong("the checksum of the segment header does not match.");
        }
        int version = buffer.getInt(start + 8);
        if (version < 1 || version > VERSION || buffer.getInt(start + 12) != BYTES) {
            return Parsed.wrong("it has format version " + version + ", but this release reads versions 1 to " + VERSION
                    + "; run the release that wrote it, or a later one.");
        }
        SegmentId id = new SegmentId(buffer.getLong(start + 16), buffer.getLong(start + 24));
        UUID journal = new UUID(buffer.getLong(start + 32), buffer.getLong(start + 40));
        return new Parsed(
                new SegmentHeader(id, journal, buffer.getLong(start + 48), buffer.getInt(start + 56) == 1), "");
    }

    /** A header, or what is wrong with it. */
    public record Parsed(@Nullable SegmentHeader header, String wrong) {

        static Parsed wrong(String finding) {
            return new Parsed(null, finding);
        }
    }
}
