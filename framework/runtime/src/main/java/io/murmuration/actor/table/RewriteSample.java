package io.murmuration.actor.table;

import io.murmuration.core.model.table.Row;
import java.util.Arrays;
import java.util.List;

/**
 * Detects that a table keeps changing the same rows. Those are cheapest in the heap, where each version replaces the
 * last. It samples the rows of one spill, and looks for them in the following ones. It takes 1 KiB. Not thread-safe.
 */
final class RewriteSample {
    private static final int SLOT_BITS = 7;

    /** Handling a row costs as much as copying this many bytes. */
    private static final int ROW_WEIGHT = 80;

    private final int[] hashes = new int[1 << SLOT_BITS];
    private final int[] weights = new int[1 << SLOT_BITS];
    private long sampled;
    private long rewritten;
    private long passed;

    /** Whether most of the sample has been written again. */
    boolean isHot() {
        return 2 * rewritten > sampled;
    }

    /** {@code heapBytes} is how much can follow a row before it would have left the heap anyway. */
    void spilled(List<Row> rows, long heapBytes) {
        if (passed > heapBytes) {
            reset();
        }
        boolean sampling = passed == 0;
        for (Row row : rows) {
            int hash = Arrays.hashCode(row.key()) * 0x9E3779B1;
            int slot = hash >>> (Integer.SIZE - SLOT_BITS);
            int weight = ROW_WEIGHT + row.key().length + row.value().length;
            passed += weight;
            // The lowest hash wins, because the first or last row would favor one end of the table.
            if (sampling && (weights[slot] == 0 || hash < hashes[slot])) {
                sampled += weight - weights[slot];
                hashes[slot] = hash;
                weights[slot] = weight;
            } else if (!sampling && hash == hashes[slot]) {
                rewritten += weights[slot];
                weights[slot] = 0;
            }
        }
    }

    void reset() {
        Arrays.fill(weights, 0);
        sampled = 0;
        rewritten = 0;
        passed = 0;
    }
}
