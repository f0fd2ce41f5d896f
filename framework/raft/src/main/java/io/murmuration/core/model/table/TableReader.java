package io.murmuration.core.model.table;

import io.murmuration.core.model.Blocks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Parses the bytes of a {@link TableEnvelope} and its rows as they arrive. It holds the head and one row in memory. The
 * rows are valid only once {@link #finish} has returned. Malformed bytes cause a {@code CodecException}. Not
 * thread-safe.
 */
public final class TableReader {
    private static final int HEAD_PIECE_BYTES = 256 << 10;

    private enum Field {
        PREFIX,
        SOURCE,
        HEAD,
        LENGTHS,
        KEY,
        VALUE,
        CHECKSUM,
        END
    }

    private final Consumer<Row> sink;
    private final CRC32C checksum = new CRC32C();
    private final Blocks.Builder head = new Blocks.Builder(Long.MAX_VALUE);
    private Field field = Field.PREFIX;
    private byte[] buffer = new byte[TableEnvelope.PREFIX_BYTES];
    private int filled;

    private long rows;
    private long rowBytes;
    private long headBytes;
    private String source = "";
    private long rowsLeft;
    private long rowBytesLeft;
    private int valueBytes;
    private byte[] key = {};

    private long headRead;

    /** The whole snapshot if it is in memory. The head may be a large plain state, so it is then not copied. */
    private @Nullable Blocks whole;

    public TableReader(Consumer<Row> sink) {
        this.sink = sink;
    }

    /** Reads a snapshot that is in memory. */
    public TableEnvelope readAll(Blocks snapshot) {
        whole = snapshot;
        feed(snapshot);
        return finish();
    }

    public void feed(Blocks bytes) {
        bytes.arrays().forEach(array -> feed(array, 0, array.length));
    }

    public void feed(byte[] bytes, int offset, int length) {
        for (int at = offset; at < offset + length; ) {
            require(field != Field.END, "other data follows it");
            int some = Math.min(buffer.length - filled, offset + length - at);
            System.arraycopy(bytes, at, buffer, filled, some);
            at += some;
            filled += some;
            while (filled == buffer.length && field != Field.END) {
                complete(buffer);
            }
        }
    }

    /** Returns the head as soon as it has arrived, although its checksum has not; until then null. */
    public @Nullable Blocks head() {
        return field.compareTo(Field.HEAD) > 0 ? head.build() : null;
    }

    /** Returns the envelope, after all bytes have been fed. */
    public TableEnvelope finish() {
        require(field == Field.END, "it is truncated");
        long start = (long) TableEnvelope.PREFIX_BYTES + source.length();
        return new TableEnvelope(
                rows, rowBytes, source, whole == null ? head.build() : whole.slice(start, start + headBytes));
    }

    private void complete(byte[] bytes) {
        if (field != Field.CHECKSUM) {
            checksum.update(bytes);
        }
        switch (field) {
            case PREFIX -> prefix(ByteBuffer.wrap(bytes));
            case SOURCE -> {
                source = new String(bytes, StandardCharsets.US_ASCII);
                rowsLeft = source.isEmpty() ? rows : 0;
                rowBytesLeft = source.isEmpty() ? rowBytes : 0;
                expectHead();
            }
            case HEAD -> {
                headRead += bytes.length;
                if (whole == null) {
                    head.add(Blocks.of(bytes));
                }
                expectHead();
            }
            case LENGTHS -> lengths(ByteBuffer.wrap(bytes));
            case KEY -> {
                require(Arrays.compareUnsigned(key, bytes) < 0, "its keys are out of order");
                key = bytes;
                expect(Field.VALUE, valueBytes);
            }
            case VALUE -> {
                rowsLeft -= Row.isEntity(key) ? 1 : 0;
                rowBytesLeft -= Row.size(key, bytes);
                sink.accept(new Row(key, bytes));
                expectRow();
            }
            case CHECKSUM -> {
                int stored =
                        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt();
                require(stored == (int) checksum.getValue(), "its checksum does not match");
                field = Field.END;
            }
            case END -> throw new IllegalStateException("Nothing follows the checksum.");
        }
    }

    private void prefix(ByteBuffer prefix) {
        require(prefix.get() == TableEnvelope.VERSION, "it has another version");
        rows = prefix.getLong();
        rowBytes = prefix.getLong();
        headBytes = prefix.getLong();
        require(rows >= 0 && rowBytes >= 0 && headBytes > 0 && headBytes <= Integer.MAX_VALUE, "its header is invalid");
        expect(Field.SOURCE, Byte.toUnsignedInt(prefix.get()));
    }

    private void lengths(ByteBuffer lengths) {
        int keyBytes = lengths.getShort();
        valueBytes = lengths.getInt();
        long bytesMax = rowsLeft > 0 ? Row.VALUE_BYTES_MAX : rowBytesLeft;
        require(keyBytes > 0 && valueBytes > 0 && valueBytes <= bytesMax, "a row has an invalid length");
        expect(Field.KEY, keyBytes);
    }

    private void expectHead() {
        if (headRead < headBytes) {
            expect(Field.HEAD, (int) Math.min(HEAD_PIECE_BYTES, headBytes - headRead));
        } else {
            expectRow();
        }
    }

    private void expectRow() {
        require(
                rowsLeft > 0 ? rowBytesLeft > 0 : rowsLeft == 0 && rowBytesLeft >= 0,
                "its rows have another size than it states");
        if (rowBytesLeft > 0) {
            expect(Field.LENGTHS, Row.LENGTHS_BYTES);
        } else {
            expect(Field.CHECKSUM, Integer.BYTES);
        }
    }

    private void expect(Field next, int bytes) {
        field = next;
        buffer = new byte[bytes];
        filled = 0;
    }

    private static void require(boolean holds, String finding) {
        if (!holds) {
            throw TableEnvelope.malformed(finding);
        }
    }
}
