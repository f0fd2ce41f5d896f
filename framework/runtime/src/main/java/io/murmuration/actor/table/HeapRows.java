package io.murmuration.actor.table;

import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.HeapClaim;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.internal.KeyTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects the rows of a snapshot for a table in the heap. */
final class HeapRows implements Consumer<Row>, AutoCloseable {
    private static final int MEASURE_EVERY_BYTES = 256 << 10;
    private static final int ROW_OVERHEAD = 128;

    /** Building the tree takes another node for each row. */
    private static final long NODE_BYTES = 40;

    /** The least that a row takes besides its size in a snapshot. */
    private static final long ROW_OVERHEAD_MIN = 64;

    private final Heap heap;
    private final HeapClaim claim;
    private final List<KeyTree.Node<byte[]>> nodes = new ArrayList<>();
    private long unmeasured;

    /** Refuses rows from disk that could get no snapshot, or would exhaust the heap and so end the process. */
    HeapRows(TableEnvelope envelope, long snapshotBytesMax, Heap heap) {
        this.heap = heap;
        long bytesMax = Math.min(snapshotBytesMax, Runtime.getRuntime().maxMemory() / 2);
        if (!envelope.source().isEmpty() && envelope.rowBytes() > bytesMax) {
            throw TableFailed.tooLargeForHeap(envelope.rowBytes(), snapshotBytesMax);
        }
        claim = new HeapClaim(heap);
        // A snapshot that has been in a heap before must open if it can.
        int spare = envelope.source().isEmpty() ? 0 : Heap.SNAPSHOT_SPARE_PERCENT;
        if (!claim.take(envelope.rowBytes() + ROW_OVERHEAD_MIN * envelope.rows(), spare)) {
            throw TableFailed.heapFull();
        }
    }

    @Override
    public void accept(Row row) {
        nodes.add(new KeyTree.Node<>(row.key(), row.value(), 0));
        unmeasured += ROW_OVERHEAD + Row.size(row.key(), row.value());
        if (unmeasured >= MEASURE_EVERY_BYTES) {
            claim.allocated(unmeasured);
            unmeasured = 0;
            if (!heap.canLoad(nodes.size() * NODE_BYTES)) {
                throw TableFailed.heapFull();
            }
        }
    }

    List<KeyTree.Node<byte[]>> nodes() {
        return nodes;
    }

    @Override
    public void close() {
        claim.close();
    }
}
