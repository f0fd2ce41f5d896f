package io.murmuration.actor.table;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.machine.spi.KeyTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects the rows of a snapshot for a table in the heap. */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class HeapRows implements Consumer<Row> {
    private final List<KeyTree.Node<byte[]>> nodes = new ArrayList<>();

    /** Refuses rows from disk that could get no snapshot, or would exhaust the heap and so end the process. */
    HeapRows(TableEnvelope envelope, long snapshotBytesMax) {
        long bytesMax = Math.min(snapshotBytesMax, Runtime.getRuntime().maxMemory() / 2);
        if (!envelope.source().isEmpty() && envelope.rowBytes() > bytesMax) {
            throw new Codec.CodecException(
                    "Its entities have " + envelope.rowBytes() + " bytes, which exceeds half of the heap or"
                            + " murmuration.snapshot-bytes-max. Set murmuration.entities.storage = disk.",
                    null);
        }
    }

    @Override
    public void accept(Row row) {
        nodes.add(new KeyTree.Node<>(row.key(), row.value(), 0));
    }

    List<KeyTree.Node<byte[]>> nodes() {
        return nodes;
    }
}
