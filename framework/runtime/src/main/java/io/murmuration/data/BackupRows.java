package io.murmuration.data;

import io.murmuration.actor.format.BackupFormat;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the snapshot in a checked backup file: its head, and then one row at a time. Not thread-safe. */
public final class BackupRows implements Closeable {
    private final PushbackInputStream in;
    private final boolean hasTable;
    private final ArrayDeque<Row> parsed = new ArrayDeque<>();
    private final TableReader reader = new TableReader(parsed::add);
    private final byte[] buffer = new byte[64 << 10];

    public BackupRows(Path file) throws IOException {
        in = new PushbackInputStream(BackupFormat.openSnapshot(file));
        int version = in.read();
        in.unread(version);
        hasTable = version == TableEnvelope.VERSION;
    }

    /** Whether the snapshot has entities or a feed. */
    public boolean hasTable() {
        return hasTable;
    }

    /** May be called once, before any row is read. */
    public Snapshot head() throws IOException {
        if (!hasTable) {
            Blocks.Builder whole = new Blocks.Builder(Long.MAX_VALUE);
            for (byte[] block = in.readNBytes(Blocks.BLOCK_BYTES);
                    block.length > 0;
                    block = in.readNBytes(Blocks.BLOCK_BYTES)) {
                whole.add(Blocks.of(block));
            }
            return SnapshotFormat.fromBlocks(whole.build());
        }
        Blocks head = null;
        while (head == null && feed()) {
            head = reader.head();
        }
        return SnapshotFormat.fromBlocks(Objects.requireNonNull(head));
    }

    /** Returns null after the last row. */
    public @Nullable Row next() throws IOException {
        boolean more = hasTable;
        while (more && parsed.isEmpty()) {
            more = feed();
        }
        return parsed.poll();
    }

    private boolean feed() throws IOException {
        int read = in.read(buffer);
        if (read < 0) {
            reader.finish();
            return false;
        }
        reader.feed(buffer, 0, read);
        return true;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
