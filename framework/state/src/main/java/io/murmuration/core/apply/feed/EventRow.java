package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.model.Encoded;

/**
 * The value of an event's row, which is also sent to consumers. This is a stored format.
 *
 * @param history that of the offset after it
 * @param position the size of all earlier events, which can differ between replicas
 */
public record EventRow(long history, long position, long elapsedMillis, long timeMillis, String key, Encoded value) {
    /** What an event counts besides its value: its key, and about half of what a row takes in the heap. */
    static final int OVERHEAD_BYTES = 64;

    public static EventRow of(byte[] stored) {
        RowInput in = new RowInput(stored);
        return new EventRow(in.number(), in.number(), in.number(), in.number(), in.text(), in.encoded());
    }

    byte[] stored() {
        return new RowOutput()
                .number(history)
                .number(position)
                .number(elapsedMillis)
                .number(timeMillis)
                .text(key)
                .encoded(value)
                .finish();
    }
}
