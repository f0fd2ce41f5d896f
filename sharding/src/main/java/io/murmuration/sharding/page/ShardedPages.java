package io.murmuration.sharding.page;

import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.ValueCodec;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.routing.GroupSlot;
import io.murmuration.sharding.routing.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the page queries of a service from all of its shards, or from the one with the range's partition.
 * Thread-safe.
 *
 * @param slots the way to each shard
 * @param codecs returns the codec of a shard
 */
public record ShardedPages(
        ShardedGroup<?> definition, List<GroupSlot> slots, IntFunction<ValueCodec> codecs, Scheduler scheduler) {
    /** Whether the query reads a page. */
    public boolean takes(Query<?> query) {
        return PageQuery.of(definition.machine(), query) != null;
    }

    /** The shards that can hold a part of a query's page. It throws what the query's range function throws. */
    int[] shardsOf(Query<?> query) {
        String partition = Partitions.of(definition.machine()).ofPage(definition.machine(), query);
        return partition == null
                ? IntStream.range(0, slots.size()).toArray()
                : new int[] {definition.shardOf(partition)};
    }

    /** The shard that holds all of a query's page, or {@link ClientDetails#ALL_SHARDS}. */
    public int onlyShardOf(Query<?> query) {
        int[] shards = shardsOf(query);
        return shards.length == 1 ? shards[0] : ClientDetails.ALL_SHARDS;
    }

    /** Like {@link io.murmuration.GroupClient#query}. */
    public <R> CompletionStage<R> query(Query<R> query, Duration timeout) {
        return new PageRead<>(this, query, countdown(timeout), false).start();
    }

    /** Like {@link io.murmuration.GroupClient#await}. */
    public <R> CompletableFuture<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout) {
        return new PageWait<R, R>(
                        this,
                        query,
                        countdown(timeout),
                        answer -> Optional.of(answer).filter(condition))
                .start();
    }

    /** Like {@link io.murmuration.GroupClient#awaitChange}. */
    public <R> CompletableFuture<Versioned<R>> awaitChange(Query<R> query, @Nullable String version, Duration timeout) {
        return new PageWait<R, Versioned<R>>(
                        this,
                        query,
                        countdown(timeout),
                        answer -> Optional.of(versioned(query, answer))
                                .filter(now -> !now.version().equals(version)))
                .start();
    }

    private <R> Versioned<R> versioned(Query<R> query, R answer) {
        try {
            return new Versioned<>(answer, codecs.apply(0).versionOf(Objects.requireNonNull(answer), query));
        } catch (RuntimeException unencodable) {
            throw failed(query, unencodable);
        }
    }

    NotAppliedException failed(Query<?> query, Throwable cause) {
        NotAppliedException failed = new NotAppliedException.QueryFailed("The query "
                + query.getClass().getSimpleName() + " of the service " + definition.name() + " failed: " + cause);
        failed.addSuppressed(cause);
        return failed;
    }

    /** Supplies the time that is left, which may be negative. */
    private Supplier<Duration> countdown(Duration timeout) {
        long began = scheduler.nanos();
        return () -> timeout.minusNanos(scheduler.nanos() - began);
    }
}
