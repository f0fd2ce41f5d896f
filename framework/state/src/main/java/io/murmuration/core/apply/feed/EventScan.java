package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Finds the retained events that this release cannot read. A feed can hold gigabytes, so it works in slices, and holds
 * no file between them. One thread at a time may use it.
 */
public final class EventScan {
    private static final int SLICE_EVENTS_MAX = 4_096;

    private final long end;
    private long next;
    private long unreadable;
    private long afterUnreadable;
    private boolean failed;

    /** Covers the events that the feed retains now. */
    public EventScan(FeedRows feed) {
        end = feed.end().count();
        next = end - feed.count();
    }

    public boolean hasEnded() {
        return next >= end;
    }

    /** Captures the rows for the next slice, on the Machine's thread. */
    public RowCursor open(RowTable table) {
        return table.unwatchedCursor(FeedTable.event(next));
    }

    /** Checks at least one event, and closes the rows. It may block. */
    public void check(RowCursor rows, Predicate<Encoded> isUnreadable, BooleanSupplier timeIsUp) {
        try (rows) {
            int left = SLICE_EVENTS_MAX;
            for (Row row = rows.next(); row != null; row = rows.next()) {
                next = FeedTable.countIn(row.key()) + 1;
                if (isUnreadable.test(EventRow.of(row.value()).value())) {
                    unreadable++;
                    afterUnreadable = next;
                }
                if (hasEnded() || --left == 0 || timeIsUp.getAsBoolean()) {
                    return;
                }
            }
        } catch (TableFailed closedOrCorrupt) {
            // The replica notices it when it needs such a row.
            failed = true;
        }
        next = end;
    }

    /** Whether the events have ended early. */
    public boolean hasFailed() {
        return failed;
    }

    /** At most this many unreadable events are still retained. It is 0 only if none is. */
    public long countIn(FeedRows feed) {
        return unreadable == 0
                ? 0
                : Math.max(0, Math.min(unreadable, afterUnreadable - feed.end().count() + feed.count()));
    }
}
