package io.murmuration.actor.table;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.table.TableReader;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An open source of a snapshot, whose rows can be read any number of times. Thread-safe. */
final class SourceRows implements AutoCloseable {
    private static final int READ_BYTES = 64 << 10;

    private final String name;
    private final @Nullable RowStore checkpoint;
    private final Supplier<RowCursor> cursors;
    private final Runnable closer;
    private volatile boolean closed;

    private SourceRows(String name, @Nullable RowStore checkpoint, Supplier<RowCursor> cursors, Runnable closer) {
        this.name = name;
        this.checkpoint = checkpoint;
        this.cursors = cursors;
        this.closer = closer;
    }

    static SourceRows open(TableFiles files, String name) {
        if (isFile(name)) {
            TableFiles.File file = files.open(name);
            return new SourceRows(name, null, () -> new FileCursor(file, name), file::close);
        }
        RowStore copy = files.copyOf(name, false);
        return new SourceRows(name, copy, () -> AppliedIndex.hiddenIn(copy.cursor(new byte[0])), copy::close);
    }

    static boolean isFile(String source) {
        return source.endsWith(TableEnvelope.FILE_SUFFIX);
    }

    void requireIndex(long index) {
        if (checkpoint != null) {
            AppliedIndex.require(checkpoint, name, index);
        }
    }

    RowCursor cursor() {
        return cursors.get();
    }

    /**
     * Checks that an exhausted cursor has read the file of this snapshot. A restore or recovery encloses the head of
     * that file at the end of the snapshot's head. A checkpoint has its index instead.
     */
    static void requireFileOf(TableEnvelope snapshot, RowCursor exhausted) {
        if (exhausted instanceof FileCursor file) {
            Blocks enclosed = file.reader.finish().head();
            long size = snapshot.head().size();
            if (enclosed.size() > size
                    || !snapshot.head().slice(size - enclosed.size(), size).equals(enclosed)) {
                throw TableFailed.corrupt(file.name + " belongs to another snapshot", null);
            }
        }
    }

    @Override
    public void close() {
        closer.run();
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    /** The file has one checksum, so its rows are known to be intact only when the cursor has ended. */
    private static final class FileCursor implements RowCursor {
        private final TableFiles.File file;
        private final String name;
        private final ArrayDeque<Row> parsed = new ArrayDeque<>();
        private final TableReader reader = new TableReader(parsed::add);
        private final byte[] buffer = new byte[READ_BYTES];
        private long offset;

        FileCursor(TableFiles.File file, String name) {
            this.file = file;
            this.name = name;
        }

        @Override
        public @Nullable Row next() {
            try {
                while (parsed.isEmpty()) {
                    int read = file.read(offset, buffer);
                    if (read < 0) {
                        reader.finish();
                        return null;
                    }
                    offset += read;
                    reader.feed(buffer, 0, read);
                }
                return parsed.remove();
            } catch (Codec.CodecException malformed) {
                throw TableFailed.corrupt(name + ": " + malformed.getMessage(), malformed);
            }
        }
    }
}
