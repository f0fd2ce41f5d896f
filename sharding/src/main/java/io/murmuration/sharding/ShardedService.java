package io.murmuration.sharding;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Sends commands and queries to the shard of their key, from any node. For one key, the guarantees and failures are
 * those of a {@link GroupClient}; an idempotency key is unique within a shard. Thread-safe.
 *
 * <p>A query that reads a page of entities goes to all shards, and fails if one fails. Its page has the entities of all
 * of them in key order, but each shard is read at another time.
 *
 * <p>Any other request fails with {@link NotAppliedException.Unsupported} if it has no key, and with
 * {@link NotAppliedException.Closed} if this node's definition does not match the service.
 */
public interface ShardedService extends GroupClient {
    /** {@return the definition that the service was started with on this node} */
    ShardedGroup<?> definition();

    /**
     * Runs a query on every shard, with {@code murmuration.ask-timeout} as the timeout. <b>The replies are not one
     * snapshot.</b> Each is linearizable for its shard, but the shards answer at different times.
     *
     * @param query the query; it needs no key function
     * @param <R> the type of one shard's reply
     * @return the replies of all shards; fails like {@link #query(Query)} if any shard fails
     */
    <R> CompletionStage<ShardReplies<R>> queryAll(Query<R> query);

    /**
     * Runs a query like {@link #queryAll(Query)}, with the given timeout.
     *
     * @param query the query
     * @param timeout how long to keep trying; must be positive
     * @param <R> the type of one shard's reply
     * @return the replies of all shards, which are not one snapshot
     */
    <R> CompletionStage<ShardReplies<R>> queryAll(Query<R> query, Duration timeout);

    /**
     * Waits until the placement group has confirmed this node's definition, all shards exist, and this node's replicas
     * have replayed their logs. It waits ten election timeouts for a shard without a quorum. Requests need not wait for
     * it, and are also served while the placement group is unavailable.
     *
     * @return a stage that fails with an {@link IllegalStateException} if the service was created with another number
     *     of shards, replication factor, partition rule or key hash, or is stopped on this node first. It also fails if
     *     this node's release cannot use the stored data of one of its replicas, or while a restored group of this name
     *     has not been started
     */
    @Override
    CompletionStage<Void> ready();

    /** {@return the API for placement and backups} */
    ShardAdmin admin();
}
