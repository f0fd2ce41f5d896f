package io.murmuration.actor.feed;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.NotAppliedException;
import io.murmuration.core.apply.feed.DroppedPartitions;
import io.murmuration.core.apply.feed.EventRow;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedQuery.Piece;
import io.murmuration.core.apply.feed.FeedQuery.Presence;
import io.murmuration.core.apply.feed.FeedQuery.Stage;
import io.murmuration.core.apply.feed.StateScan;
import io.murmuration.core.model.Blocks;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.BareNumbers;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.spi.StateWrapper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads one shard's feed page by page, and retries while the shard is unavailable. Thread-safe. */
public final class FeedCursor<E> {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A wait holds its answer in the node's budget, so it asks for little. */
    private static final int WAIT_BYTES = 16 << 10;

    private static final long RETRY_NANOS = 250_000_000;

    /** How often a failure is retried that may be lasting, or may only be that of one member. */
    private static final int DOUBTS_MAX = 40;

    /** A remote client asks the members in turn, and only one holds the scan. */
    private static final int MISSES_MAX = 200;

    private static final int CLOSE_ATTEMPTS = 7;

    private final ClientFeed<E> feed;
    private final int shard;
    private final int pageBytes;
    private final List<byte[]> parts = new ArrayList<>();
    private EventParts eventParts = new EventParts();
    private FeedOffset offset;
    private FeedOffset pageStart = FeedOffset.START;
    private boolean caughtUp;

    /** The last event that was returned, without its value. */
    private @Nullable EventRow previous;

    private Entries entries = new Entries(new BitSet(), 0);

    /** Whether a feed has issued the offset. A replica takes a bootstrapped feed's first one for any feed's start. */
    private boolean exact;

    /** Null unless the state is being read. */
    private @Nullable String scan;

    private boolean passesUnreadable;
    private Predicate<FeedQuery.Events> passesGap = gap -> false;

    private String token = "";
    private int misses;
    private int doubts;
    private boolean closed;
    private CompletableFuture<?> waiting = new CompletableFuture<>();

    /**
     * How a page of events divides into log entries.
     *
     * @param boundaries has the number of an event if an entry ends just before it, and the number of events if one is
     *     known to end with the page
     * @param bytes the stored size of the page
     */
    record Entries(BitSet boundaries, long bytes) {}

    /** Reads the events after an offset. */
    public FeedCursor(ClientFeed<E> feed, int shard, FeedOffset after, int pageBytes) {
        this.feed = feed;
        this.shard = shard;
        this.offset = after;
        this.pageBytes = pageBytes;
    }

    /** Reads the state, and then the events. No other cursor may have the same {@code scan}. */
    public FeedCursor(ClientFeed<E> feed, int shard, String scan, int pageBytes) {
        this(feed, shard, FeedOffset.START, pageBytes);
        this.scan = scan;
    }

    /** Reads the events after an offset that a consumer has passed. */
    public static <E> FeedCursor<E> after(ClientFeed<E> feed, int shard, String offset, int pageBytes) {
        FeedCursor<E> cursor = new FeedCursor<>(feed, shard, FeedOffset.parse(offset), pageBytes);
        cursor.exact = cursor.offset.count() >= 0 && !offset.equals(Feed.START);
        return cursor;
    }

    /** Returns an event that cannot be decoded with its {@link FeedException} as the value, instead of failing. */
    public synchronized FeedCursor<?> passingUnreadable() {
        passesUnreadable = true;
        return this;
    }

    /** Continues at the oldest event if the retention has provably dropped none of the partitions that it sees. */
    public synchronized FeedCursor<E> passingDropped(Partitions rule, Predicate<String> sees) {
        passesGap = gap -> DroppedPartitions.spare(gap, rule, sees);
        return this;
    }

    /** The offset after all that was returned, or after the state that is being read. Known after the first page. */
    public synchronized FeedOffset offset() {
        return offset;
    }

    /** The offset before the last page of events. */
    public synchronized FeedOffset pageStart() {
        return pageStart;
    }

    /** Describes the last page that had events. */
    synchronized Entries entries() {
        return entries;
    }

    /**
     * Returns the next page, which may be empty. The first does not wait for events. Call it only after the previous
     * page has arrived.
     */
    public CompletableFuture<List<Feed.Item<E>>> next() {
        CompletableFuture<List<Feed.Item<E>>> page = new CompletableFuture<>();
        attempt(page);
        return page;
    }

    private void attempt(CompletableFuture<List<Feed.Item<E>>> page) {
        request().whenComplete((answer, thrown) -> {
            try {
                List<Feed.Item<E>> items = thrown == null ? accept(answer) : tolerate(causeOf(thrown));
                if (items != null) {
                    page.complete(items);
                } else {
                    boolean waits = thrown != null || (answer instanceof Piece piece && piece.stage() == Stage.WAITING);
                    feed.access().later(waits ? RETRY_NANOS : 0, () -> attempt(page));
                }
            } catch (RuntimeException failure) {
                page.completeExceptionally(failure);
            }
        });
    }

    private synchronized CompletionStage<?> request() {
        if (closed) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        if (scan != null) {
            return feed.access().readFeed(shard, new FeedQuery.ReadState(scan, token, false), TIMEOUT);
        }
        if (!caughtUp) {
            return feed.access()
                    .readFeed(shard, new FeedQuery.ReadEvents(offset, pageBytes, eventParts.size()), TIMEOUT);
        }
        waiting = feed.access()
                .awaitFeed(
                        shard,
                        new FeedQuery.ReadEvents(offset, Math.min(WAIT_BYTES, pageBytes)),
                        events -> events.presence() != Presence.RETAINED
                                || !events.rows().isEmpty(),
                        TIMEOUT);
        return waiting;
    }

    public static Throwable causeOf(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    /** Returns an empty page or null, or throws if no retry will help. */
    private synchronized @Nullable List<Feed.Item<E>> tolerate(Throwable failure) {
        if (failure instanceof TimeoutException) {
            doubts = 0;
            return List.of();
        }
        // A node without room for a waiter is polled instead.
        caughtUp = false;
        boolean passes = failure instanceof NotAppliedException.NoLeader
                || failure instanceof NotAppliedException.Overloaded
                || (failure instanceof NotAppliedException && ++doubts < DOUBTS_MAX);
        if (passes && !feed.access().isStopped()) {
            return null;
        }
        throw new CompletionException(failure);
    }

    /** Returns null if the request must be repeated. */
    private synchronized @Nullable List<Feed.Item<E>> accept(Object answer) {
        doubts = 0;
        return answer instanceof Piece piece ? stateIn(piece) : eventsIn((FeedQuery.Events) answer);
    }

    private @Nullable List<Feed.Item<E>> eventsIn(FeedQuery.Events page) {
        if (passesGap.test(page)) {
            offset = page.after();
            eventParts = new EventParts();
            caughtUp = false;
            return null;
        }
        boolean otherStart = exact
                && offset.count() == 0
                && page.after().count() == 0
                && !page.after().equals(offset);
        if (page.presence() != Presence.RETAINED || otherStart) {
            throw gap(page);
        }
        offset = page.after();
        exact = true;
        pageStart = offset;
        List<byte[]> rows = eventParts.add(page);
        if (rows == null) {
            caughtUp = false;
            return null;
        }
        List<Feed.Item<E>> items = new ArrayList<>(rows.size());
        BitSet boundaries = new BitSet();
        for (byte[] stored : rows) {
            EventRow row = EventRow.of(stored);
            boundaries.set(items.size(), previous != null && row.beginsEntryAfter(previous));
            FeedOffset next = new FeedOffset(offset.count() + 1, row.history());
            try {
                items.add(new Feed.Event<>(
                        shard, next.toString(), row.key(), Instant.ofEpochMilli(row.timeMillis()), valueOf(row, next)));
            } catch (Throwable any) {
                Throwable thrown = ApplicationErrors.caught(any);
                if (items.isEmpty()) {
                    throw unreadable("The event " + next, thrown);
                }
                break;
            }
            offset = next;
            previous = row.withoutValue();
        }
        caughtUp = offset.count() == page.end();
        if (caughtUp) {
            // A replica answers only between two entries.
            boundaries.set(items.size());
        }
        entries = new Entries(
                boundaries, rows.stream().mapToLong(row -> row.length).sum());
        return items;
    }

    @SuppressWarnings("unchecked") // a cursor that passes unreadable events is a FeedCursor<?>
    private E valueOf(EventRow row, FeedOffset next) {
        try {
            return feed.type().cast(BareNumbers.as(feed.codec().decode(row.value()), feed.type()));
        } catch (Throwable any) {
            if (!passesUnreadable) {
                throw any;
            }
            return (E) unreadable("The event " + next, ApplicationErrors.caught(any));
        }
    }

    private FeedException gap(FeedQuery.Events page) {
        return page.presence() == Presence.TRIMMED
                ? new FeedException(
                        FeedException.Reason.TRIMMED,
                        String.format(
                                Locale.ROOT,
                                "The retention of %s has dropped %,d events after the offset %s. Start"
                                        + " again from the state. To keep more, raise the limits in publishing(),"
                                        + " and set murmuration.entities.storage = disk.%s",
                                feed.nameOf(shard),
                                page.after().count() - offset.count(),
                                offset,
                                page.after().count() == 1
                                        ? " If the service was resharded, that has dropped all earlier events instead."
                                        : ""))
                : new FeedException(
                        FeedException.Reason.LOST,
                        "The offset " + offset + " is not in the history of " + feed.nameOf(shard)
                                + ". Its events were lost in a restore or recovery, or it belongs to"
                                + " another feed. Start again from the state.");
    }

    private FeedException unreadable(String what, Throwable thrown) {
        return new FeedException(
                FeedException.Reason.UNREADABLE,
                what + " of " + feed.nameOf(shard)
                        + " cannot be decoded. Deploy a release that has its type, an alias or a migration. "
                        + thrown.getMessage());
    }

    private @Nullable List<Feed.Item<E>> stateIn(Piece piece) {
        if (piece.stage() == Stage.WAITING || (piece.stage() == Stage.UNKNOWN && ++misses < MISSES_MAX)) {
            return null;
        }
        if (piece.stage() == Stage.UNKNOWN || piece.stage() == Stage.FAILED) {
            throw new FeedException(
                    FeedException.Reason.INTERRUPTED,
                    "The state of " + feed.nameOf(shard) + " was not read to its end, so start again. "
                            + (piece.stage() == Stage.FAILED
                                    ? piece.token()
                                    : "Its replica has restarted or moved, or the consumer has paused too long."));
        }
        boolean opened = token.isEmpty();
        misses = 0;
        token = piece.token();
        offset = piece.offset();
        exact = true;
        if (opened) {
            // The next request tells the replica that its scan was chosen.
            return null;
        }
        List<Feed.Item<E>> items = new ArrayList<>();
        for (int at = 0; at < piece.parts().size(); at++) {
            parts.add(piece.parts().get(at));
            if (piece.keys().get(at).length > 0) {
                items.add(state(piece.keys().get(at), Blocks.of(parts.toArray(byte[][]::new))));
                parts.clear();
            }
        }
        if (piece.stage() == Stage.LAST) {
            items.add(new Feed.StateEnd<>(shard, offset.toString()));
            endScan();
        }
        return items;
    }

    private Feed.State<E> state(byte[] key, Blocks bytes) {
        boolean plain = !CellKeys.holdsValue(key);
        List<String> names = plain ? List.of("", "", "", "") : CellKeys.namesOf(key);
        try {
            Object value = StateScan.decode(key, bytes, feed.codec());
            while (plain && value instanceof StateWrapper<?> wrapper) {
                value = Objects.requireNonNull(wrapper.content());
            }
            return new Feed.State<>(shard, names.get(0), names.get(1), names.get(2), names.get(3), value);
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            throw unreadable(plain ? "The state" : "The entity " + CellKeys.describe(key), thrown);
        }
    }

    private void endScan() {
        if (scan != null) {
            release(new FeedQuery.ReadState(scan, token, true), CLOSE_ATTEMPTS);
            scan = null;
        }
    }

    /** If this fails, the replica releases the scan later. */
    private void release(FeedQuery.ReadState closing, int attempts) {
        feed.access().readFeed(shard, closing, TIMEOUT).thenAccept(piece -> {
            if (piece.stage() == Stage.UNKNOWN && attempts > 1) {
                release(closing, attempts - 1);
            }
        });
    }

    public void close() {
        CompletableFuture<?> cancelled;
        synchronized (this) {
            closed = true;
            endScan();
            cancelled = waiting;
        }
        cancelled.cancel(false);
    }
}
