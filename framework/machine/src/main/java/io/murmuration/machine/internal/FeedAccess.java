package io.murmuration.machine.internal;

import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the framework's clients offer to the consumers of a feed. A single group is shard 0. Thread-safe. */
public interface FeedAccess extends ClientDetails {
    /** The name of the group or service. */
    String group();

    /** The name of this node. */
    String node();

    /** The number of shards. */
    @Override
    int shards();

    /** Whether this node leads a shard. */
    boolean leads(int shard);

    /** Whether this node's setting holds projections. */
    boolean holdsProjections();

    /** Decodes the events, and the state if this client has its {@link #options}. */
    ValueCodec valuesOf(Class<?> events);

    /** Runs a linearizable query of the feed, which no call observer sees. */
    <R> CompletionStage<R> readFeed(int shard, Query<R> query, Duration timeout);

    /** Asks this node's replica, which may be stale but wakes no quiescent group. Returns null if there is none. */
    default <R> @Nullable CompletionStage<R> peekFeed(int shard, Query<R> query, Duration timeout) {
        return null;
    }

    /** Waits for an answer to a linearizable query. */
    <R> CompletableFuture<R> awaitFeed(int shard, Query<R> query, Predicate<R> condition, Duration timeout);

    /** Logs a change to the record of a projection. */
    CompletionStage<Void> changeProjection(int shard, String change, Duration timeout);

    /** The monotonic clock. */
    long nanos();

    /** Runs a task on the callers' threads after a delay. */
    void later(long delayNanos, Runnable task);

    /** Whether the group or service was stopped on this node, for good. */
    boolean isStopped();
}
