package io.murmuration.core.apply.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.table.Row;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Produces the rows of a feed that continues at an offset, and reads those of a backup. Not thread-safe. */
public final class FeedLoader {
    private final BiConsumer<byte[], byte[]> rows;
    private long count;
    private long position;

    public FeedLoader(FeedOffset first, BiConsumer<byte[], byte[]> rows) {
        this.rows = rows;
        this.count = first.count();
        rows.accept(FeedTable.HEAD, FeedRows.headOf(first, 0, FeedHistory.NONE));
    }

    /** How many events precede the next. */
    public long count() {
        return count;
    }

    public void add(long history, long elapsedMillis, long timeMillis, String key, Encoded value) {
        byte[] stored = new EventRow(history, position, elapsedMillis, timeMillis, key, value, false).stored();
        rows.accept(FeedTable.event(count++), stored);
        position += EventRow.OVERHEAD_BYTES + stored.length;
    }

    public static boolean isEvent(Row row) {
        return Arrays.compareUnsigned(row.key(), FeedTable.HEAD) > 0;
    }

    /** The offset after an event, or for the other {@linkplain FeedTable#isLocal local row} that before the oldest. */
    public static FeedOffset offsetOf(Row row) {
        RowInput in = new RowInput(row.value());
        return new FeedOffset(isEvent(row) ? FeedTable.countIn(row.key()) + 1 : in.number(), in.number());
    }

    /** Keeps a projection of this name from running until an operator forgets it. */
    public static Row retired(String projection) {
        return rowOf(ProjectionRecord.retired(projection));
    }

    /** Records that a projection has had the events up to an offset. */
    public static Row reached(String projection, FeedOffset offset, boolean loadsState) {
        var rebuilds = loadsState ? ProjectionRecord.Rebuilds.ALWAYS : ProjectionRecord.Rebuilds.NEVER;
        var known = new ProjectionRecord(projection, 1, 0, "", 0, 0, offset.count(), -1, rebuilds, "");
        return rowOf(known.with(known.notes().withReached(offset)));
    }

    /** Records only that a projection which loads the state has written to its target. */
    public static Row unverified(String projection, FeedOffset offset) {
        return written(projection, offset, ProjectionNotes.Standing.NEW);
    }

    /** Records that the state was edited after a projection had loaded it. */
    public static Row edited(String projection, FeedOffset offset) {
        return written(projection, offset, ProjectionNotes.Standing.EDITED);
    }

    private static Row written(String projection, FeedOffset offset, ProjectionNotes.Standing standing) {
        var known = new ProjectionRecord(
                projection, 1, 0, "", 0, 0, offset.count(), 0, ProjectionRecord.Rebuilds.ALWAYS, "");
        return rowOf(known.with(known.notes().with(standing).withReached(offset)));
    }

    private static Row rowOf(ProjectionRecord projection) {
        return new Row(
                FeedTable.projection(projection.name()), projection.text().getBytes(UTF_8));
    }

    /** The record in a row, or null if it holds something else. */
    public static @Nullable ProjectionRecord projectionOf(Row row) {
        return Arrays.compareUnsigned(row.key(), FeedTable.PROJECTIONS) > 0 && !FeedTable.isLocal(row.key())
                ? ProjectionRecord.parse(new String(row.value(), UTF_8))
                : null;
    }
}
