package io.murmuration.actor.table;

import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableReader;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes another node's snapshot into a new table as its chunks arrive. One thread at a time may use it. */
public final class TableImport {
    /**
     * A complete download.
     *
     * @param snapshot the bytes for the snapshot store
     */
    public record Result(Image<?> image, Blocks snapshot) {}

    private final TableSnapshots snapshots;
    private final WorkingTable table;
    private @Nullable TableReader reader;
    private boolean headChecked;

    /** The table of a snapshot without rows, which decoding creates. */
    private @Nullable RowTable decoded;

    /** Collects a snapshot of another format, which has no rows. */
    private Blocks.@Nullable Builder whole;

    TableImport(TableSnapshots snapshots, WorkingTable table) {
        this.snapshots = snapshots;
        this.table = table;
    }

    /** Adds the next chunk. After an exception, only {@link #discard} may follow. */
    public void add(Blocks chunk) {
        if (reader != null) {
            reader.feed(chunk);
            Blocks head = headChecked ? null : reader.head();
            if (head != null) {
                snapshots.requireReadable(head);
                headChecked = true;
            }
        } else if (whole != null) {
            whole.add(chunk);
        } else {
            reader = TableEnvelope.isFormatOf(chunk) ? new TableReader(table::importRow) : null;
            whole = reader == null ? new Blocks.Builder(snapshots.bytesMax()) : null;
            add(chunk);
        }
    }

    /** Makes the rows durable, and decodes the rest. */
    public Result finish() {
        if (whole != null) {
            Blocks snapshot = whole.build();
            Image<?> image = snapshots.decodeWithoutRows(snapshot);
            decoded = image.feed() != null ? image.feed() : RowTable.of(Objects.requireNonNull(image.state()));
            return new Result(image, snapshot);
        }
        TableEnvelope envelope = reader == null ? null : reader.finish();
        if (envelope == null || !envelope.source().isEmpty()) {
            throw new Codec.CodecException("The snapshot has arrived without its entities.", null);
        }
        return snapshots.finishImport(envelope, table);
    }

    /** Deletes the table, which the replica does not use. A checkpoint remains for its snapshot. */
    public void discard() {
        snapshots.discard(table);
        snapshots.discard(decoded == null ? null : (WorkingTable) decoded.backing());
    }
}
