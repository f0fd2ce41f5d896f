package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.FeedCursor;
import io.murmuration.codec.ValueJson;
import io.murmuration.http.json.FeedJson;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a feed, as all its streams share it. While there are any, one cursor follows the feed's end, so a new
 * event is awaited, decoded and written as JSON once. Thread-safe.
 */
final class SharedShard {
    static final int PAGE_BYTES = 32 << 10;

    final int number;
    final FeedText text;
    private final ClientFeed<?> feed;
    final Partitions partitions;
    private final EventCache cache;
    private final Executor dispatcher;
    private final Set<Runnable> streams = ConcurrentHashMap.newKeySet();
    private @Nullable FeedCursor<?> following;
    private volatile Object end = new Object();

    private SharedShard(Definition api, ClientFeed<?> feed, int number, FeedText text) {
        this.partitions = Scope.partitionsOf(api.client());
        this.feed = feed;
        this.number = number;
        this.text = text;
        this.cache = BodyBudget.of(api.system()).events();
        this.dispatcher = api.system().dispatcher();
    }

    static List<SharedShard> allOf(Definition api, ClientFeed<?> feed) {
        FeedText text = new FeedText(new FeedJson(feed.type(), ValueJson.of(feed.codec())::writeByClass));
        return IntStream.range(0, feed.shards())
                .mapToObj(number -> new SharedShard(api, feed, number, text))
                .toList();
    }

    /** The latest known offset, or after a failure a value that equals no earlier one. */
    Object end() {
        return end;
    }

    EventCache.@Nullable Event cachedAfter(String offset) {
        return cache.after(this, offset);
    }

    FeedCursor<?> events(String after, int pageBytes) {
        FeedCursor<?> cursor = FeedCursor.after(feed, number, after, pageBytes);
        return partitions.isDeclared() ? cursor.passingUnreadable() : cursor;
    }

    FeedCursor<?> state() {
        return new FeedCursor<>(feed, number, UUID.randomUUID().toString(), PAGE_BYTES);
    }

    /** Offers the events after an offset to all streams. */
    void cache(String after, List<? extends Feed.Item<?>> items) {
        List<EventCache.Event> page = new ArrayList<>();
        for (Feed.Item<?> item : items) {
            page.add(written((Feed.Event<?>) item, page.size() == items.size() - 1));
        }
        synchronized (this) {
            if (!streams.isEmpty() && !page.isEmpty()) {
                cache.add(this, after, page);
            }
        }
    }

    /** An event that cannot be decoded or written fails only the streams that see its partition. */
    private EventCache.Event written(Feed.Event<?> event, boolean endsPage) {
        if (!partitions.isDeclared()) {
            return new EventCache.Event(event.offset(), null, text.event(event).getBytes(UTF_8), endsPage, false);
        }
        String partition = partitions.ofKey(event.key());
        String why;
        try {
            if (!(event.value() instanceof FeedException undecodable)) {
                return new EventCache.Event(
                        event.offset(), partition, text.event(event).getBytes(UTF_8), endsPage, false);
            }
            why = String.valueOf(undecodable.getMessage());
        } catch (Throwable any) {
            why = "The event " + event.offset() + " cannot be written as JSON. " + ApplicationErrors.caught(any);
        }
        return new EventCache.Event(event.offset(), partition, why.getBytes(UTF_8), endsPage, true);
    }

    /** Calls {@code wake} after each change of {@link #end}. */
    synchronized void subscribe(Runnable wake) {
        streams.add(wake);
        start();
    }

    synchronized void unsubscribe(Runnable wake) {
        if (streams.remove(wake) && streams.isEmpty()) {
            stop();
        }
    }

    private synchronized void start() {
        if (following == null && !streams.isEmpty()) {
            FeedCursor<?> cursor = events(Feed.NEWEST, PAGE_BYTES);
            following = cursor;
            dispatcher.execute(() -> follow(cursor));
        }
    }

    /** Forgets the events too, because a recovery could now undo them unnoticed. */
    private void stop() {
        if (following != null) {
            following.close();
            following = null;
        }
        cache.forget(this);
        end = new Object();
    }

    private void follow(FeedCursor<?> cursor) {
        String after = cursor.offset().toString();
        var _ = cursor.next()
                .thenAccept(items -> cache(after, items))
                .whenCompleteAsync((cached, failure) -> followed(cursor, failure == null), dispatcher);
    }

    /** After a failure each stream reads for itself, and so learns whether that concerns it. */
    private void followed(FeedCursor<?> cursor, boolean succeeded) {
        synchronized (this) {
            if (!cursor.equals(following)) {
                return;
            } else if (succeeded) {
                end = cursor.offset().toString();
            } else {
                stop();
            }
        }
        if (succeeded) {
            follow(cursor);
        } else {
            EventStream.AFTER_A_PAUSE.execute(this::start);
        }
        streams.forEach(Runnable::run);
    }
}
