package io.murmuration.core.model.table;

import io.murmuration.core.model.Blocks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.zip.CRC32C;

/** Produces the bytes of a {@link TableEnvelope} and its rows, a chunk at a time. Not thread-safe. */
public final class TableWriter implements AutoCloseable {
    private final RowCursor cursor;
    private final ArrayDeque<byte[]> pieces = new ArrayDeque<>();
    private final CRC32C checksum = new CRC32C();
    private final long size;
    private long rowsLeft;
    private long rowBytesLeft;
    private long position;
    private int usedOfFirst;

    /** Takes over the cursor, which has no rows if the envelope has a source. */
    public TableWriter(TableEnvelope envelope, RowCursor cursor) {
        this.cursor = cursor;
        boolean inline = envelope.source().isEmpty();
        rowsLeft = inline ? envelope.rows() : 0;
        rowBytesLeft = inline ? envelope.rowBytes() : 0;
        byte[] prefix = envelope.prefix();
        size = prefix.length + envelope.head().size() + rowBytesLeft + Integer.BYTES;
        queue(prefix);
        envelope.head().arrays().forEach(this::queue);
    }

    /** How many bytes have been returned. */
    public long position() {
        return position;
    }

    /**
     * Returns the next bytes, which are fewer than asked for only at the end.
     *
     * @throws TableFailed if the cursor fails, or its rows are not those that the envelope has counted
     */
    public byte[] next(int bytes) {
        byte[] chunk = new byte[(int) Math.min(bytes, size - position)];
        for (int filled = 0; filled < chunk.length; ) {
            if (pieces.isEmpty()) {
                refill();
            }
            byte[] piece = pieces.element();
            int some = Math.min(piece.length - usedOfFirst, chunk.length - filled);
            System.arraycopy(piece, usedOfFirst, chunk, filled, some);
            filled += some;
            usedOfFirst += some;
            if (usedOfFirst == piece.length) {
                pieces.remove();
                usedOfFirst = 0;
            }
        }
        position += chunk.length;
        return chunk;
    }

    public long size() {
        return size;
    }

    /** Returns all remaining bytes, or throws {@link Blocks.TooLargeException} before it allocates them. */
    public Blocks rest(long bytesMax) {
        if (size - position > bytesMax) {
            throw new Blocks.TooLargeException(bytesMax);
        }
        Blocks.Builder blocks = new Blocks.Builder(bytesMax);
        while (position < size) {
            blocks.add(Blocks.of(next(Blocks.BLOCK_BYTES)));
        }
        return blocks.build();
    }

    private void refill() {
        Row row = cursor.next();
        if (row != null) {
            rowsLeft -= Row.isEntity(row.key()) ? 1 : 0;
            rowBytesLeft -= Row.size(row.key(), row.value());
        }
        if (row == null ? rowsLeft != 0 || rowBytesLeft != 0 : rowsLeft < 0 || rowBytesLeft < 0) {
            throw TableFailed.corrupt("its rows differ in number or size from those of its snapshot", null);
        }
        if (row == null) {
            pieces.add(ByteBuffer.allocate(Integer.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt((int) checksum.getValue())
                    .array());
            return;
        }
        queue(ByteBuffer.allocate(Row.LENGTHS_BYTES + row.key().length)
                .putShort((short) row.key().length)
                .putInt(row.value().length)
                .put(row.key())
                .array());
        queue(row.value());
    }

    private void queue(byte[] piece) {
        checksum.update(piece);
        pieces.add(piece);
    }

    @Override
    public void close() {
        cursor.close();
    }
}
