package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leaves the oldest events out of a snapshot that is loaded into a heap, as {@link FeedRows#trim} would drop them. A
 * disk, a larger heap or the replay of an archive may have kept far more than fits. Not thread-safe.
 */
public final class NewestEvents {
    /** The first entry that begins at this position or later is kept. */
    private long keptFrom;

    private long excessBytes;
    private long droppedBytes;

    /** The feed's head, which waits for the first event that is kept. */
    private @Nullable Row head;

    private @Nullable EventRow previous;

    /** Keeps all events. */
    public NewestEvents() {}

    /**
     * Reads the snapshot's rows once, to find the end of its feed.
     *
     * @param otherBytesMax it gives up after so many bytes of other rows, which no heap could take
     */
    public NewestEvents(RowCursor rows, long bytesMax, long otherBytesMax) {
        long otherBytes = 0;
        long eventBytes = 0;
        long latestEntry = 0;
        EventRow last = null;
        for (Row row = rows.next(); row != null && otherBytes <= otherBytesMax; row = rows.next()) {
            if (!FeedLoader.isEvent(row)) {
                otherBytes += Row.size(row.key(), row.value());
                continue;
            }
            EventRow event = EventRow.of(row.value());
            latestEntry = last == null || event.beginsEntryAfter(last) ? event.position() : latestEntry;
            last = event;
            eventBytes += Row.size(row.key(), row.value());
            long end = event.position() + EventRow.OVERHEAD_BYTES + row.value().length;
            keptFrom = Math.min(latestEntry, end - bytesMax);
            excessBytes = Math.max(0, eventBytes - (end - keptFrom));
        }
    }

    /** At least so many bytes of rows are left out. */
    public long excessBytes() {
        return excessBytes;
    }

    /** By how much the rows that were passed on are smaller than the snapshot's. */
    public long droppedBytes() {
        return droppedBytes;
    }

    /** Takes each row of the snapshot in order, and passes on those to load. */
    public void filter(Row row, Consumer<Row> kept) {
        if (keptFrom <= 0 || !FeedTable.isLocal(row.key())) {
            kept.accept(row);
        } else if (!FeedLoader.isEvent(row)) {
            head = row;
        } else if (head == null) {
            kept.accept(row);
        } else {
            EventRow event = EventRow.of(row.value());
            if (event.position() < keptFrom || (previous != null && !event.beginsEntryAfter(previous))) {
                previous = event;
                droppedBytes += Row.size(row.key(), row.value());
                return;
            }
            Row moved = previous == null ? head : before(row, event, previous, head);
            droppedBytes += head.value().length - moved.value().length;
            head = null;
            kept.accept(moved);
            kept.accept(row);
        }
    }

    private static Row before(Row first, EventRow event, EventRow previous, Row head) {
        RowInput in = new RowInput(head.value());
        for (int field = 0; field < 3; field++) {
            var _ = in.number();
        }
        FeedOffset offset = new FeedOffset(FeedTable.countIn(first.key()), previous.history());
        return new Row(head.key(), FeedRows.headOf(offset, event.position(), FeedHistory.read(in)));
    }
}
