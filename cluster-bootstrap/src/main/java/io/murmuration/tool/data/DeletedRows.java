package io.murmuration.tool.data;

import io.murmuration.core.model.table.Row;
import io.murmuration.data.BackupRows;
import io.murmuration.machine.internal.CellKeys;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Recognizes the rows of deleted entities in a backup. The cells that name them follow all rows, in the same order, so
 * a second reader runs ahead. Not thread-safe.
 */
final class DeletedRows implements Closeable {
    private final BackupRows rows;
    private byte[] cell = {};

    DeletedRows(Path backup) throws IOException {
        this.rows = new BackupRows(backup);
    }

    /** The keys must come in their order. */
    boolean includes(byte[] key) throws IOException {
        if (CellKeys.isEntity(key) || !CellKeys.holdsValue(key)) {
            return false;
        }
        while (Arrays.compareUnsigned(cell, CellKeys.firstGarbage()) < 0 || CellKeys.compareGarbage(cell, key) < 0) {
            Row next = rows.next();
            cell = next == null ? CellKeys.end() : next.key();
        }
        return CellKeys.compareGarbage(cell, key) == 0;
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
