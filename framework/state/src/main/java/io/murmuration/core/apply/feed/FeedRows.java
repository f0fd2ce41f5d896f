package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.ReplayRules;
import io.murmuration.core.apply.feed.FeedQuery.Presence;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The events of one replica. All replicas number them alike, but each drops the oldest entries' on its own: no fold can
 * read them, so their sizes and the node's memory decide no result. Any method may read the disk. Not thread-safe.
 */
public final class FeedRows {
    /** The size of a page, which leaves a message room for its other fields. */
    public static final int PAGE_BYTES_MAX = 120 << 10;

    /** Every snapshot of a table in the heap rewrites its events. */
    private static final long HEAP_BYTES_MAX = 64 << 20;

    /**
     * For this long, the events of one large entry come on top of the heap's limit, so that consumers can read them.
     */
    private static final long LARGE_ENTRY_MILLIS = 60_000;

    /** One entry drops this much more than it has published, so that it takes a bounded time. */
    private static final long TRIM_BYTES = 256 << 10;

    /** Events are dropped in batches of this fraction of a limit, because each batch costs a seek. */
    private static final int BATCHES = 16;

    private static final long BATCH_MILLIS_MAX = 1_000;

    /** Fewer events are looked up one by one, because the newest are in the heap and a seek is not. */
    private static final int SCAN_EVENTS_MIN = 16;

    private final FeedTable table;
    private final Projections projections;
    private final MachineOptions.Publishing declared;
    private long millisMax;
    private long declaredBytes;
    private boolean suspended;
    private long snapshotBytesMax = HEAP_BYTES_MAX;
    private long heapBytesMax = HEAP_BYTES_MAX;

    // Read from the table on first use.
    private boolean loaded;
    private FeedOffset first = FeedOffset.START;
    private FeedOffset end = FeedOffset.START;
    private FeedHistory history = FeedHistory.NONE;
    private long firstPosition;
    private long endPosition;
    private long firstMillis;

    /** The last entry that has published, and where its events begin. Only their age drops them. */
    private long latestIndex;

    private long latestPosition;

    /** The size of the largest recent entry that takes over a quarter of the heap's limit, and until when it counts. */
    private long largeBytes;

    private long largeUntilMillis;

    private boolean droppedEarly;

    private final Partitions partitions;
    private DroppedPartitions dropped;

    public FeedRows(FeedTable table, MachineOptions.Publishing declared) {
        this(table, declared, Partitions.NONE);
    }

    public FeedRows(FeedTable table, MachineOptions.Publishing declared, Partitions partitions) {
        this.partitions = partitions;
        this.dropped = new DroppedPartitions(partitions, first);
        this.table = table;
        this.projections = new Projections(table);
        this.declared = declared;
        this.millisMax = declared.time().toMillis();
        this.declaredBytes = declared.bytes();
    }

    /** Keeps at least the events that another release's feed does. With null, only this release's limits apply. */
    public void retainAlsoFor(@Nullable FeedRows other) {
        retainAtLeast(other == null ? 0 : other.millisMax, other == null ? 0 : other.declaredBytes);
    }

    /** The same, given the limits of that feed. */
    public void retainAtLeast(long millis, long bytes) {
        millisMax = Math.max(declared.time().toMillis(), millis);
        declaredBytes = Math.max(declared.bytes(), bytes);
    }

    /** While the limits of other releases are unknown, only the heap makes this replica drop events. */
    public void suspendLimits(boolean unknown) {
        suspended = unknown;
    }

    /** A snapshot has replaced the table. */
    public void restored() {
        loaded = false;
    }

    private void load() {
        if (loaded) {
            return;
        }
        byte[] stored = table.current().valueOf(FeedTable.HEAD);
        RowInput head = new RowInput(stored.length > 0 ? stored : headOf(FeedOffset.START, 0, FeedHistory.NONE));
        first = new FeedOffset(head.number(), head.number());
        firstPosition = head.number();
        history = FeedHistory.read(head);
        dropped = new DroppedPartitions(partitions, first);
        end = first;
        endPosition = firstPosition;
        latestIndex = 0;
        latestPosition = firstPosition;
        Cells.Cell last = table.current()
                .scan(FeedTable.event(first.count()), FeedTable.event(Long.MAX_VALUE), true, any -> false);
        if (last != null) {
            EventRow event = EventRow.of(last.stored());
            end = new FeedOffset(FeedTable.countIn(last.key()) + 1, event.history());
            latestPosition = startOfEntry(event);
            endPosition = event.position() + sizeOf(last.stored());
            firstMillis = eventAfter(first.count()).elapsedMillis();
        }
        loaded = true;
    }

    /** The position at which the entry of the last event begins. */
    private long startOfEntry(EventRow last) {
        EventRow event = last;
        for (long count = end.count() - 2; count >= first.count() && !event.marked(); count--) {
            EventRow previous = eventAfter(count);
            if (event.beginsEntryAfter(previous)) {
                break;
            }
            event = previous;
        }
        return event.position();
    }

    static byte[] headOf(FeedOffset offset, long position, FeedHistory history) {
        RowOutput out =
                new RowOutput().number(offset.count()).number(offset.history()).number(position);
        return history.writeTo(out).finish();
    }

    private void storeHead(long index) {
        table.put(FeedTable.HEAD, headOf(first, firstPosition, history), index);
    }

    /** A restored or recovered group begins at this index. An unused feed gets no row, so that any release reads it. */
    public void fork(UUID predecessor, long index) {
        if (!end().equals(FeedOffset.START) || !projections.named("").isEmpty()) {
            history = history.forked(predecessor, end, index);
            storeHead(index);
        }
    }

    /** Answers {@link FeedOrigin#QUERY}. */
    public FeedQuery.Events origin(int featureLevel) {
        load();
        return new FeedOrigin(first, featureLevel, history).answer(end.count());
    }

    private static long sizeOf(byte[] stored) {
        return (long) EventRow.OVERHEAD_BYTES + stored.length;
    }

    private EventRow eventAfter(long count) {
        return EventRow.of(table.current().valueOf(FeedTable.event(count)));
    }

    public Projections projections() {
        return projections;
    }

    public FeedOffset end() {
        load();
        return end;
    }

    /** How many events are retained. */
    public long count() {
        return end().count() - first.count();
    }

    /** What a replica with this share of the memory for data may keep. Events count twice, so they take a quarter. */
    public static long heapBytesOf(long shareBytes) {
        return shareBytes / 8;
    }

    /** Leaves most of the largest snapshot to the state. */
    public static long snapshotBytesOf(long snapshotBytesMax) {
        return Math.min(HEAP_BYTES_MAX, snapshotBytesMax / 4);
    }

    /** Limits the events of a table in the heap to a part of the node's memory. */
    public void limitHeap(long bytes) {
        heapBytesMax = bytes;
    }

    public void limitSnapshots(long bytes) {
        snapshotBytesMax = snapshotBytesOf(bytes);
    }

    /** The declared size, or less in the heap. */
    public long bytesMax() {
        return bytesMaxWith(0);
    }

    private long bytesMaxAt(long elapsedMillis) {
        return bytesMaxWith(largeBytesAt(elapsedMillis));
    }

    private long largeBytesAt(long elapsedMillis) {
        return elapsedMillis < largeUntilMillis ? largeBytes : 0;
    }

    private long bytesMaxWith(long extraInHeap) {
        return table.current().backing() == null
                ? Math.min(declaredBytes, Math.max(1, Math.min(snapshotBytesMax, heapBytesMax + extraInHeap)))
                : declaredBytes;
    }

    public void publish(String key, Encoded value, Meta meta, ReplayRules rules) {
        boolean tagged = rules.tagsOffsets();
        long elapsed = meta.elapsed().toMillis();
        firstMillis = count() == 0 ? elapsed : firstMillis;
        if (tagged && history.taggedFrom() > end.count()) {
            history = history.tagging(end.count());
            storeHead(meta.index());
        } else if (end.count() == 0) {
            storeHead(meta.index());
        }
        boolean marked = meta.index() != latestIndex && rules.marksEntriesInFeed();
        if (meta.index() != latestIndex) {
            latestIndex = meta.index();
            latestPosition = endPosition;
        }
        FeedOffset next = end.next(meta, tagged);
        byte[] stored = new EventRow(
                        next.history(), endPosition, elapsed, meta.time().toEpochMilli(), key, value, marked)
                .stored();
        table.replace(FeedTable.event(end.count()), 0, stored, meta.index());
        end = next;
        endPosition += sizeOf(stored);
        if (endPosition - latestPosition > heapBytesMax / 4) {
            largeBytes = Math.max(largeBytesAt(elapsed), endPosition - latestPosition);
            largeUntilMillis = elapsed + LARGE_ENTRY_MILLIS;
        }
    }

    /** Whether the next entry will drop events. */
    public boolean isOverdue(long elapsedMillis) {
        return count() > 0
                && (!suspended || exceeds(Math.min(snapshotBytesMax, heapBytesMax)))
                && (exceeds(bytesMaxAt(elapsedMillis))
                        || elapsedMillis - firstMillis > millisMax + Math.min(BATCH_MILLIS_MAX, millisMax / BATCHES));
    }

    private boolean exceeds(long bytes) {
        return endPosition - firstPosition > bytes && firstPosition < latestPosition;
    }

    /** Whether the heap has made this replica drop events that the declared limits would have kept. */
    public boolean hasDroppedEarly() {
        return droppedEarly;
    }

    /** Drops the events of old entries, at the end of an entry. Those of one entry are dropped together. */
    public void trim(long index, long elapsedMillis) {
        if (!isOverdue(elapsedMillis)) {
            return;
        }
        long limit = bytesMaxAt(elapsedMillis);
        long bytes = limit - (exceeds(limit) ? Math.min(TRIM_BYTES / 4, bytesMax() / BATCHES) : 0);
        droppedEarly |= exceeds(limit) && limit < declaredBytes;
        long until = firstPosition + TRIM_BYTES + (index == latestIndex ? endPosition - latestPosition : 0);
        EventRow[] previous = {eventAfter(first.count())};
        long from = firstPosition;
        scan(first.count(), stored -> {
            EventRow event = EventRow.of(stored);
            boolean begins =
                    firstPosition == from || firstPosition == latestPosition || event.beginsEntryAfter(previous[0]);
            previous[0] = event;
            firstMillis = event.elapsedMillis();
            if (begins && (firstPosition >= until || !(exceeds(bytes) || elapsedMillis - firstMillis > millisMax))) {
                return false;
            }
            table.replace(FeedTable.event(first.count()), stored.length, Row.DELETED, index);
            first = new FeedOffset(first.count() + 1, event.history());
            firstPosition += sizeOf(stored);
            dropped.add(event.key(), first);
            return true;
        });
        storeHead(index);
    }

    /** Visits the events after a count, until the visitor returns false. A missing one stops the replica. */
    private void scan(long from, Predicate<byte[]> continues) {
        try (RowCursor cursor =
                end.count() - from < SCAN_EVENTS_MIN ? null : table.current().cursor(FeedTable.event(from))) {
            for (long count = from; count < end.count(); count++) {
                byte[] key = FeedTable.event(count);
                Row row = cursor == null ? new Row(key, table.current().valueOf(key)) : cursor.next();
                if (row == null || row.isDeleted() || !Arrays.equals(row.key(), key)) {
                    throw RowInput.corrupt();
                }
                if (!continues.test(row.value())) {
                    return;
                }
            }
        }
    }

    /** The read must be linearizable, or an offset that is only ahead of this replica would count as lost. */
    public FeedQuery.Events read(FeedQuery.ReadEvents asked) {
        load();
        FeedOffset after = asked.after();
        if (after.count() < 0) {
            after = after.equals(FeedOffset.OLDEST) ? first : end;
        } else if (after.equals(FeedOffset.START) && first.count() == 0) {
            after = first;
        }
        if (after.count() < first.count()) {
            return history.excludes(after, end)
                    ? new FeedQuery.Events(Presence.LOST, first, end.count(), List.of())
                    : new FeedQuery.Events(Presence.TRIMMED, first, end.count(), dropped.after(after, history));
        }
        if (after.count() > end.count() || after.history() != historyAt(after.count())) {
            return new FeedQuery.Events(Presence.LOST, first, end.count(), List.of());
        }
        List<byte[]> rows = new ArrayList<>();
        long[] room = {Math.min(PAGE_BYTES_MAX, asked.bytesMax())};
        scan(after.count(), stored -> {
            room[0] -= stored.length + Integer.BYTES;
            return (rows.isEmpty() || room[0] >= 0) && rows.add(stored);
        });
        if (!rows.isEmpty() && rows.get(0).length > PAGE_BYTES_MAX) {
            // No dry run limits the events of a version's migration.
            byte[] row = rows.get(0);
            int from = Math.min(asked.skip(), row.length);
            return new FeedQuery.Events(
                    Presence.RETAINED,
                    after,
                    end.count(),
                    List.of(Arrays.copyOfRange(row, from, from + Math.min(PAGE_BYTES_MAX, row.length - from))),
                    Optional.of(new FeedQuery.Large(row.length, Arrays.hashCode(row))));
        }

        return new FeedQuery.Events(Presence.RETAINED, after, end.count(), List.copyOf(rows));
    }

    private long historyAt(long count) {
        if (count == end.count()) {
            return end.history();
        }
        return count == first.count() ? first.history() : eventAfter(count - 1).history();
    }

    /** Describes the feed with one projection, or with all for an empty name. */
    public FeedView view(String projection, boolean activated, long elapsedMillis) {
        long age = count() == 0 ? 0 : elapsedMillis - firstMillis;
        List<FeedView.Lag> lags = projections.named(projection).stream()
                .map(each -> each.revision() <= history.restoredIndex() ? each.restored() : each)
                .map(each -> lagOf(each, age, elapsedMillis))
                .toList();
        return new FeedView(
                activated || end.count() > 0 || !lags.isEmpty(),
                first.count(),
                end.count(),
                endPosition - firstPosition,
                bytesMax(),
                declaredBytes,
                age,
                lags);
    }

    private FeedView.Lag lagOf(ProjectionRecord projection, long oldestAge, long elapsedMillis) {
        long behind = end.count() - projection.count();
        long silent = elapsedMillis - projection.revisedMillis();
        if (behind <= 0) {
            return new FeedView.Lag(projection, 0, 0, 0, silent);
        }
        if (projection.count() < first.count()) {
            return new FeedView.Lag(projection, behind, count() == 0 ? millisMax : oldestAge, 1, silent);
        }
        EventRow next = eventAfter(projection.count());
        long age = elapsedMillis - next.elapsedMillis();
        double used = Math.max((double) age / millisMax, (double) (endPosition - next.position()) / bytesMax());
        return new FeedView.Lag(projection, behind, age, Math.min(1, used), silent);
    }
}
