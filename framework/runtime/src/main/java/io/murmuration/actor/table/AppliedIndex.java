package io.murmuration.actor.table;

import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The row in which a checkpoint stores its log index, as a u64. Its key is the byte 0xFF, which UTF-8 never has. */
final class AppliedIndex {
    private static final byte[] KEY = {(byte) 0xFF};

    private AppliedIndex() {}

    static Row row(long index) {
        return new Row(KEY, ByteBuffer.allocate(Long.BYTES).putLong(index).array());
    }

    /** Throws unless a checkpoint agrees with the snapshot that names it. */
    static void require(RowStore rows, String checkpoint, long index) {
        byte[] stored = rows.get(KEY);
        if (!Arrays.equals(stored, row(index).value())) {
            String found = stored.length == Long.BYTES
                    ? "index " + ByteBuffer.wrap(stored).getLong()
                    : "no index";
            throw TableFailed.corrupt(checkpoint + " has " + found + ", but its snapshot has index " + index, null);
        }
    }

    /** Returns a cursor that skips this row. */
    static RowCursor hiddenIn(RowCursor rows) {
        return new RowCursor() {
            @Override
            public @Nullable Row next() {
                Row row = rows.next();
                return row != null && Arrays.equals(row.key(), KEY) ? rows.next() : row;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }
}
