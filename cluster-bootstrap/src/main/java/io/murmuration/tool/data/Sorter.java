package io.murmuration.tool.data;

import io.murmuration.core.model.table.Row;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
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
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of entries in a fixed heap, by shard, key and arrival. Its file has no name on POSIX systems, so
 * even a killed process leaves no data behind. Not thread-safe.
 */
final class Sorter implements Closeable {
    private static final int OVERHEAD_BYTES = 80;
    private static final int BUFFER_BYTES = 64 << 10;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Entry(int shard, byte[] key, byte[] value, long origin) {
        boolean hasPlaceOf(Entry other) {
            return shard == other.shard && Arrays.equals(key, other.key);
        }
    }

    private static final Comparator<Entry> ORDER = (one, other) -> one.shard != other.shard
            ? Integer.compare(one.shard, other.shard)
            : Arrays.compareUnsigned(one.key, other.key);

    private final FileChannel file;
    private final long heapBytesMax;
    private final List<Entry> unwritten = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private final PriorityQueue<Run> merging = new PriorityQueue<>(
            Comparator.<Run, Entry>comparing(run -> run.head, ORDER).thenComparingLong(run -> run.start));
    private long heapBytes;

    Sorter(Path directory, long heapBytesMax) throws IOException {
        this.heapBytesMax = heapBytesMax;
        this.file = FileChannel.open(
                Files.createTempFile(directory, ".murmuration-sort-", ".partial"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    void add(int shard, byte[] key, byte[] value, long origin) {
        unwritten.add(new Entry(shard, key, value, origin));
        heapBytes += (long) OVERHEAD_BYTES + key.length + value.length;
        if (heapBytes >= heapBytesMax) {
            try {
                writeRun();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void writeRun() throws IOException {
        unwritten.sort(ORDER);
        runs.add(new Run(file.position(), unwritten.size()));
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
        ByteBuffer fields = ByteBuffer.allocate(Run.FIELD_BYTES);
        for (Entry each : unwritten) {
            out.write(fields.clear()
                    .putInt(each.shard)
                    .putLong(each.origin)
                    .putInt(each.key.length)
                    .putInt(each.value.length)
                    .array());
            out.write(each.key);
            out.write(each.value);
        }
        out.flush();
        unwritten.clear();
        heapBytes = 0;
    }

    /** Ends the additions. */
    void sort() throws IOException {
        writeRun();
        for (Run run : runs) {
            run.buffer = ByteBuffer.allocate((int) Math.max(256, Math.min(BUFFER_BYTES, heapBytesMax / runs.size())))
                    .flip();
            run.advance();
        }
    }

    /** The next entry without its value, or null after the last. */
    @Nullable
    Entry peek() {
        Run first = merging.peek();
        return first == null ? null : first.head;
    }

    /** Returns null after the last entry. */
    @Nullable
    Entry next() throws IOException {
        Run run = merging.poll();
        if (run == null) {
            return null;
        }
        Entry entry = new Entry(run.head.shard, run.head.key, run.read(run.valueBytes), run.head.origin);
        run.advance();
        return entry;
    }

    /** Takes the values of a shard, after those of the earlier shards. */
    Iterator<byte[]> valuesOf(int shard) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                Entry ahead = peek();
                return ahead != null && ahead.shard == shard;
            }

            @Override
            public byte[] next() {
                try {
                    return Objects.requireNonNull(Sorter.this.next()).value;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** A sorted part of the file. Values may be large, so one is read only when it is due. */
    private final class Run {
        static final int FIELD_BYTES = 3 * Integer.BYTES + Long.BYTES;
        final long start;
        long position;
        int left;
        int valueBytes;
        ByteBuffer buffer = ByteBuffer.allocate(0);
        Entry head = new Entry(0, Row.DELETED, Row.DELETED, 0);

        Run(long start, int entries) {
            this.start = start;
            this.position = start;
            this.left = entries;
        }

        void advance() throws IOException {
            if (left-- > 0) {
                ByteBuffer fields = ByteBuffer.wrap(read(FIELD_BYTES));
                int shard = fields.getInt();
                long origin = fields.getLong();
                head = new Entry(shard, read(fields.getInt()), Row.DELETED, origin);
                valueBytes = fields.getInt();
                merging.add(this);
            }
        }

        byte[] read(int length) throws IOException {
            byte[] bytes = new byte[length];
            for (int filled = 0; filled < length; ) {
                if (!buffer.hasRemaining()) {
                    if (file.read(buffer.clear(), position) < 0) {
                        throw new EOFException("A temporary file is truncated.");
                    }
                    position += buffer.flip().remaining();
                }
                int some = Math.min(buffer.remaining(), length - filled);
                buffer.get(bytes, filled, some);
                filled += some;
            }
            return bytes;
        }
    }
}
