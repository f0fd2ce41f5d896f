package io.murmuration.actor.table;

import io.murmuration.actor.memory.Heap;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.spi.KeyTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects the rows of a snapshot for a table in the heap. */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class HeapRows implements Consumer<Row> {
    private static final int MEASURE_EVERY_BYTES = 256 << 10;
    private static final int ROW_OVERHEAD = 128;

    /** Building the tree takes another node for each row. */
    private static final long NODE_BYTES = 40;

    private final Heap heap;
    private final List<KeyTree.Node<byte[]>> nodes = new ArrayList<>();
    private long unmeasured;

    /** Refuses rows from disk that could get no snapshot, or would exhaust the heap and so end the process. */
    HeapRows(TableEnvelope envelope, long snapshotBytesMax, Heap heap) {
        this.heap = heap;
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
        unmeasured += ROW_OVERHEAD + Row.size(row.key(), row.value());
        if (unmeasured >= MEASURE_EVERY_BYTES) {
            unmeasured = 0;
            if (!heap.canLoad(nodes.size() * NODE_BYTES)) {
                throw TableFailed.heapFull();
            }
        }
    }

    List<KeyTree.Node<byte[]>> nodes() {
        return nodes;
    }
}
