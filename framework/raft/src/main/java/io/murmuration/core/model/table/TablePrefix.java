package io.murmuration.core.model.table;

import io.murmuration.core.model.Blocks;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The fields before the head of a {@link TableEnvelope}, for the offline commands, which hold neither the head nor the
 * rows in memory. Malformed values cause a {@code CodecException}.
 */
public record TablePrefix(long rows, long rowBytes, long headBytes, String source) {

    public TablePrefix {
        var _ = new TableEnvelope(rows, rowBytes, source, Blocks.of());
        if (headBytes <= 0 || headBytes > Integer.MAX_VALUE) {
            throw TableEnvelope.malformed("its header is invalid");
        }
    }

    /** Reads the first bytes of a snapshot; null if it has another format. */
    public static @Nullable TablePrefix of(ByteBuffer beginning) {
        ByteBuffer in = beginning.slice();
        if (!in.hasRemaining() || in.get() != TableEnvelope.VERSION) {
            return null;
        }
        int fixed = TableEnvelope.PREFIX_BYTES;
        if (in.limit() < fixed || in.limit() < fixed + Byte.toUnsignedInt(in.get(fixed - 1))) {
            throw TableEnvelope.malformed("it is truncated");
        }
        byte[] source = new byte[Byte.toUnsignedInt(in.get(fixed - 1))];
        in.get(fixed, source);
        return new TablePrefix(in.getLong(), in.getLong(), in.getLong(), new String(source, StandardCharsets.US_ASCII));
    }

    /** The offset of the head. */
    public int size() {
        return TableEnvelope.PREFIX_BYTES + source.length();
    }

    /** The size of the whole snapshot. */
    public long snapshotBytes() {
        return size() + headBytes + (source.isEmpty() ? rowBytes : 0) + Integer.BYTES;
    }

    public byte[] toBytes() {
        return ByteBuffer.allocate(size())
                .put((byte) TableEnvelope.VERSION)
                .putLong(rows)
                .putLong(rowBytes)
                .putLong(headBytes)
                .put((byte) source.length())
                .put(source.getBytes(StandardCharsets.US_ASCII))
                .array();
    }
}
