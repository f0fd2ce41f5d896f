package io.murmuration.data.archive;

import io.murmuration.core.model.table.Row;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A temporary file of rows in the order of their keys, including deletions. It is written once and then read. The heap
 * holds the first key of each block, and one block. On Unix, not even SIGKILL leaves the file behind. Not thread-safe.
 */
final class SortedRun implements Closeable {
    private static final int BLOCK_BYTES_MIN = 2 << 10;
    private static final int BLOCKS_MAX = 1 << 17;

    /** A larger value precedes its block, and is read only when it is needed. */
    private static final int INLINE_BYTES_MAX = 4 << 10;

    private final FileChannel file;
    private final long blockBytes;
    private final List<Block> blocks = new ArrayList<>();

    private final OutputStream out;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private final DataOutputStream fields = new DataOutputStream(pending);
    private byte[] firstPending = {};
    private long bytes;

    private int loadedBlock = -1;
    private List<Stored> loaded = List.of();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Block(byte[] firstKey, long offset, int bytes) {}

    /** A row whose value is in the block, or else at an offset of the file. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Stored(byte[] key, int length, byte @Nullable [] value, long offset) {}

    /** The expected size of the rows bounds the number of blocks. */
    SortedRun(Path directory, long expectedBytes) throws IOException {
        this.file = FileChannel.open(
                Files.createTempFile(directory, "murmuration-", ".rows"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        this.out = new BufferedOutputStream(Channels.newOutputStream(file), 64 << 10);
        this.blockBytes = Math.max(BLOCK_BYTES_MIN, expectedBytes / BLOCKS_MAX);
    }

    /** Keys must ascend. */
    void add(Row row) throws IOException {
        firstPending = pending.size() == 0 ? row.key() : firstPending;
        fields.writeShort(row.key().length);
        fields.writeInt(row.value().length);
        fields.write(row.key());
        if (row.value().length <= INLINE_BYTES_MAX) {
            fields.write(row.value());
        } else {
            fields.writeLong(bytes);
            out.write(row.value());
            bytes += row.value().length;
        }
        if (pending.size() >= blockBytes) {
            endBlock();
        }
    }

    private void endBlock() throws IOException {
        blocks.add(new Block(firstPending, bytes, pending.size()));
        pending.writeTo(out);
        bytes += pending.size();
        pending.reset();
    }

    /** Must follow the last row. */
    void finish() throws IOException {
        if (pending.size() > 0) {
            endBlock();
        }
        out.flush();
    }

    long bytes() {
        return bytes;
    }

    byte[] valueOf(Stored row) {
        return row.value() != null ? row.value() : read(row.offset(), row.length());
    }

    /** Begins at the first row from a key on, or if it descends, at the last row before the key. */
    Cursor cursor(byte[] key, boolean descending) {
        return new Cursor(key, descending);
    }

    final class Cursor {
        private final int step;
        private int block;
        private List<Stored> rows = List.of();
        private int at;

        private Cursor(byte[] key, boolean descending) {
            step = descending ? -1 : 1;
            int low = 0;
            int high = blocks.size() - 1;
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                if (Arrays.compareUnsigned(blocks.get(middle).firstKey(), key) <= 0) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            block = low;
            rows = blocks.isEmpty() ? rows : rowsOf(block);
            while (at < rows.size() && Arrays.compareUnsigned(rows.get(at).key(), key) < 0) {
                at++;
            }
            at -= descending ? 1 : 0;
        }

        /** Null at the end. */
        @Nullable
        Stored peek() {
            if ((at < 0 || at >= rows.size()) && block + step >= 0 && block + step < blocks.size()) {
                block += step;
                rows = rowsOf(block);
                at = step > 0 ? 0 : rows.size() - 1;
            }
            return at >= 0 && at < rows.size() ? rows.get(at) : null;
        }

        /** Passes the row that {@link #peek} has returned. */
        void skip() {
            at += step;
        }

        SortedRun run() {
            return SortedRun.this;
        }
    }

    private List<Stored> rowsOf(int block) {
        if (block != loadedBlock) {
            ByteBuffer in = ByteBuffer.wrap(
                    read(blocks.get(block).offset(), blocks.get(block).bytes()));
            List<Stored> rows = new ArrayList<>();
            while (in.hasRemaining()) {
                byte[] key = new byte[in.getShort()];
                int length = in.getInt();
                in.get(key);
                byte[] value = length <= INLINE_BYTES_MAX ? new byte[length] : null;
                rows.add(new Stored(key, length, value, value == null ? in.getLong() : 0));
                if (value != null) {
                    in.get(value);
                }
            }
            loaded = rows;
            loadedBlock = block;
        }
        return loaded;
    }

    private byte[] read(long offset, int length) {
        ByteBuffer buffer = ByteBuffer.allocate(length);
        try {
            while (buffer.hasRemaining()) {
                if (file.read(buffer, offset + buffer.position()) < 0) {
                    throw new IOException("A temporary file is truncated.");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return buffer.array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
