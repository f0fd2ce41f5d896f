package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.model.Encoded;

/**
 * The value of an event's row, which is also sent to consumers. This is a stored format.
 *
 * @param history that of the offset after it
 * @param position the size of all earlier events, which can differ between replicas
 * @param marked whether it is known to be the first event of its log entry, from feature level 8. Earlier releases
 *     ignore the mark
 */
public record EventRow(
        long history, long position, long elapsedMillis, long timeMillis, String key, Encoded value, boolean marked) {
    /** What an event counts besides its value: its key, and about half of what a row takes in the heap. */
    static final int OVERHEAD_BYTES = 64;

    public static EventRow of(byte[] stored) {
        RowInput in = new RowInput(stored);
        return new EventRow(
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                in.text(),
                in.encoded(),
                !in.isAtEnd() && in.number() == 1);
    }

    /**
     * Whether a log entry certainly begins with this event. The events of an entry share their time, so those without a
     * mark count as one entry until the time changes.
     */
    public boolean beginsEntryAfter(EventRow previous) {
        return marked || elapsedMillis != previous.elapsedMillis || timeMillis != previous.timeMillis;
    }

    /** Keeps what {@link #beginsEntryAfter} needs. */
    public EventRow withoutValue() {
        return new EventRow(history, position, elapsedMillis, timeMillis, "", new Encoded(0, "", new byte[0]), marked);
    }

    byte[] stored() {
        RowOutput out = new RowOutput()
                .number(history)
                .number(position)
                .number(elapsedMillis)
                .number(timeMillis)
                .text(key)
                .encoded(value);
        return (marked ? out.number(1) : out).finish();
    }
}
