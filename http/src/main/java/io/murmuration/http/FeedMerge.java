package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.actor.feed.FeedCursor;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Takes the next events of one stream from its shards in turn. It keeps offsets instead of events, and works only on
 * demand, so a stream that is not read costs little. It reads a shard itself only for the state, and for events that
 * the {@link EventCache} lacks. A stream of one partition skips the events of the others. Thread-safe.
 */
final class FeedMerge {
    private static final int OPENING_READS_MAX = 8;
    private static final int PAGE_BYTES_MIN = 4 << 10;

    /** A stream makes one read at a time, but a shard without a leader holds up the others only this long. */
    private static final long READ_TURN_MILLIS = 1_000;

    /** A stream sends its id after skipping this much, which also bounds its work without demand. */
    static final int SKIPPED_BYTES_MAX = 256 << 10;

    /** Whole events, of which a large one ends in {@code rest}. */
    record Batch(ByteString text, BodyBudget.@Nullable Outgoing rest) {}

    /** One shard of this stream. */
    private static final class Lane {
        final int index;
        final SharedShard shard;
        boolean reading;
        boolean withinPage;

        @Nullable
        FeedCursor<?> cursor;

        /** What {@link SharedShard#end} was before the last read that found nothing. */
        @Nullable
        Object emptyAt;

        /** A piece of the state that has been read, and the offset after the last piece. */
        BodyBudget.@Nullable Outgoing piece;

        @Nullable
        String stateEnd;

        Lane(int index, SharedShard shard) {
            this.index = index;
            this.shard = shard;
        }
    }

    private final List<Lane> lanes = new ArrayList<>();
    private final List<String> offsets;

    /** Null if the stream has the events of all partitions. */
    private final @Nullable String partition;

    private final BodyBudget budget;
    private final Executor dispatcher;
    private final KillSwitch connection;
    private final Runnable wake = this::wake;
    private volatile @Nullable CompletableFuture<Batch> wanted;
    private BodyBudget.@Nullable Outgoing sending;
    private @Nullable Throwable failure;
    private @Nullable Lane toRead;
    private boolean mayRead = true;
    private boolean awaitsRoom;
    private int pageBytes = PAGE_BYTES_MIN;
    private int turn;
    private boolean closed;

    /** The size of the events that were skipped after the last id. */
    private long skippedBytes;

    FeedMerge(
            ActorSystem system,
            @Nullable String partition,
            List<SharedShard> shards,
            List<String> offsets,
            KillSwitch connection) {
        shards.forEach(shard -> lanes.add(new Lane(lanes.size(), shard)));
        this.offsets = new ArrayList<>(offsets);
        this.partition = partition;
        this.budget = BodyBudget.of(system);
        this.dispatcher = system.dispatcher();
        this.connection = connection;
    }

    /** Returns the id once each shard has confirmed its own, so that no id contains newest. */
    synchronized CompletableFuture<String> open() {
        CompletableFuture<?>[] reads = new CompletableFuture<?>[OPENING_READS_MAX];
        Arrays.fill(reads, CompletableFuture.completedFuture(null));
        for (Lane lane : lanes) {
            if (!closed) {
                lane.shard.subscribe(wake);
            }
            int slot = lane.index % reads.length;
            if (!isInState(lane)) {
                reads[slot] = reads[slot].thenComposeAsync(previous -> confirm(lane), dispatcher);
            } else if (hasStateDue(lane)) {
                reads[slot] = reads[slot].thenComposeAsync(previous -> readState(lane), dispatcher);
            }
        }
        return CompletableFuture.allOf(reads).thenApply(confirmed -> id());
    }

    private synchronized String id() {
        return FeedIds.of(offsets);
    }

    private synchronized CompletableFuture<Void> confirm(Lane lane) {
        FeedCursor<?> cursor = eventsOf(lane, 1);
        return cursor.next().thenAccept(items -> {
            String offset = startOf(cursor, items);
            cursor.close();
            moveTo(lane, offset);
        });
    }

    private FeedCursor<?> eventsOf(Lane lane, int bytes) {
        FeedCursor<?> cursor = use(lane, lane.shard.events(offsetOf(lane), bytes));
        return partition == null ? cursor : cursor.passingDropped(lane.shard.partitions, partition::equals);
    }

    /** The offset before a cursor's first page, which is past the requested one if it has passed dropped events. */
    private static String startOf(FeedCursor<?> cursor, List<?> items) {
        return (items.isEmpty() ? cursor.offset() : cursor.pageStart()).toString();
    }

    /** Completes when there is something to send. Call it only after the previous batch has been sent. */
    CompletableFuture<Batch> next() {
        CompletableFuture<Batch> batch = new CompletableFuture<>();
        wanted = batch;
        advance();
        return batch;
    }

    /** Completes the pending batch with the id, if that is past skipped events. */
    synchronized void reportSkipped() {
        if (skippedBytes > 0) {
            skippedBytes = SKIPPED_BYTES_MAX;
            advance();
        }
    }

    private void wake() {
        if (wanted != null) {
            dispatcher.execute(this::advance);
        }
    }

    private synchronized void advance() {
        CompletableFuture<Batch> batch = wanted;
        if (batch == null || closed) {
            return;
        } else if (failure != null) {
            batch.completeExceptionally(failure);
            return;
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            fill(text);
        } catch (RuntimeException thrown) {
            failure = thrown;
            batch.completeExceptionally(thrown);
            return;
        }
        Lane behind = toRead;
        toRead = null;
        if (text.size() > 0 || sending != null) {
            wanted = null;
            batch.complete(new Batch(ByteString.fromArrayUnsafe(text.toByteArray()), sending));
        }
        // Last, because a read that is answered at once calls this method again.
        if (behind != null) {
            read(behind);
        }
    }

    /** Gives each shard a turn of one page, until the batch is full or none has more. */
    private void fill(ByteArrayOutputStream text) {
        sending = null;
        for (int empty = 0; empty < lanes.size() && sending == null; ) {
            if (skippedBytes >= SKIPPED_BYTES_MAX) {
                skippedBytes = 0;
                text.writeBytes(FeedText.offset(id()).getBytes(UTF_8));
                return;
            }
            Lane lane = lanes.get(turn);
            Object end = lane.shard.end();
            EventCache.Event event = lane.reading ? null : lane.shard.cachedAfter(offsetOf(lane));
            if (event != null) {
                if (partition != null && !partition.equals(event.partition())) {
                    moveTo(lane, event.offset());
                    skippedBytes += event.bytes();
                } else if (!addEvent(lane, event, text)) {
                    return;
                }
                lane.withinPage = !event.endsPage();
            } else if (lane.piece != null) {
                sending = lane.piece;
                lane.piece = null;
            } else if (lane.stateEnd != null) {
                moveTo(lane, lane.stateEnd);
                lane.stateEnd = null;
                text.writeBytes(FeedText.stateEnd(lane.shard.number, lanes.size() > 1, id())
                        .getBytes(UTF_8));
            } else if (mayRead && !lane.reading && isBehind(lane, end)) {
                mayRead = false;
                lane.reading = true;
                toRead = lane;
            }
            empty = event == null ? empty + 1 : 0;
            turn = event == null || event.endsPage() ? (turn + 1) % lanes.size() : turn;
        }
    }

    /** Returns false if the batch or the budget has no room for it. */
    private boolean addEvent(Lane lane, EventCache.Event event, ByteArrayOutputStream text) {
        if (event.unreadable()) {
            if (text.size() > 0) {
                return false;
            }
            throw new FeedException(FeedException.Reason.UNREADABLE, new String(event.text(), UTF_8));
        }
        String before = offsets.set(lane.index, event.offset());
        byte[] id = ("id: " + id() + "\n").getBytes(UTF_8);
        if (text.size() + id.length + event.text().length <= BodyBudget.SMALL_BYTES) {
            text.writeBytes(id);
            text.writeBytes(event.text());
        } else if (text.size() == 0 && hold(event)) {
            text.writeBytes(id);
        } else {
            moveTo(lane, before);
            return false;
        }
        skippedBytes = 0;
        return true;
    }

    private boolean hold(EventCache.Event event) {
        try {
            sending = awaitsRoom ? null : budget.share(event, event::text, connection);
        } catch (Refusal full) {
            awaitsRoom = true;
            EventStream.AFTER_A_PAUSE.execute(() -> advanceAfter(() -> awaitsRoom = false));
        }
        return sending != null;
    }

    private boolean isBehind(Lane lane, Object end) {
        return isInState(lane) ? hasStateDue(lane) : !end.equals(offsetOf(lane)) && !end.equals(lane.emptyAt);
    }

    private boolean isInState(Lane lane) {
        return offsetOf(lane).equals(FeedIds.STATE);
    }

    /** The states are sent one after the other, because a node holds few at a time. */
    private boolean hasStateDue(Lane lane) {
        return offsets.indexOf(FeedIds.STATE) == lane.index;
    }

    /** Continues on the thread that has read the page, before others can push that out of the cache. */
    private void read(Lane lane) {
        CompletableFuture<Void> turnEnded = new CompletableFuture<>();
        var unusedTurn = turnEnded
                .completeOnTimeout(null, READ_TURN_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(() -> advanceAfter(() -> mayRead = true));
        var _ = (isInState(lane) ? readState(lane) : readEvents(lane))
                .whenComplete((done, thrown) -> advanceAfter(() -> {
                    failure = failure == null ? thrown : failure;
                    lane.reading = false;
                    turn = lane.index;
                    turnEnded.complete(null);
                }));
    }

    private synchronized void advanceAfter(Runnable change) {
        change.run();
        advance();
    }

    private CompletableFuture<Void> readEvents(Lane lane) {
        // Pages shrink while the cache drops them faster than this caller takes them.
        pageBytes = lane.withinPage ? PAGE_BYTES_MIN : Math.min(SharedShard.PAGE_BYTES, 2 * pageBytes);
        Object end = lane.shard.end();
        FeedCursor<?> cursor = eventsOf(lane, pageBytes);
        return cursor.next().thenAccept(items -> {
            String after = startOf(cursor, items);
            lane.shard.cache(after, items);
            synchronized (this) {
                skippedBytes += after.equals(offsets.set(lane.index, after)) ? 0 : 1;
                lane.emptyAt = items.isEmpty() ? end : null;
            }
        });
    }

    private synchronized CompletableFuture<Void> readState(Lane lane) {
        FeedCursor<?> cursor = lane.cursor == null ? use(lane, lane.shard.state()) : lane.cursor;
        return cursor.next().thenAccept(items -> {
            StringBuilder text = new StringBuilder();
            String end = null;
            for (Feed.Item<?> item : items) {
                if (item instanceof Feed.State<?> state) {
                    text.append(lane.shard.text.state(state, lanes.size() > 1));
                } else {
                    end = ((Feed.StateEnd<?>) item).offset();
                }
            }
            byte[] bytes = text.toString().getBytes(UTF_8);
            synchronized (this) {
                // A piece cannot be read again, but a replica serves few scans.
                lane.piece = closed || bytes.length == 0 ? null : budget.force(bytes, connection);
                lane.stateEnd = end;
            }
        });
    }

    private FeedCursor<?> use(Lane lane, FeedCursor<?> cursor) {
        if (closed) {
            throw new CancellationException();
        }
        lane.cursor = cursor;
        return cursor;
    }

    private String offsetOf(Lane lane) {
        return offsets.get(lane.index);
    }

    private synchronized void moveTo(Lane lane, String offset) {
        offsets.set(lane.index, offset);
    }

    synchronized void close() {
        closed = true;
        for (Lane lane : lanes) {
            lane.shard.unsubscribe(wake);
            if (lane.cursor != null) {
                lane.cursor.close();
            }
            if (lane.piece != null) {
                lane.piece.close();
            }
        }
        if (sending != null) {
            sending.close();
        }
    }
}
