package io.murmuration.sharding;

import io.murmuration.DeclinedException;
import io.murmuration.GroupAdmin;
import io.murmuration.PurgeResult;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Inspects and changes the placement of a sharded service, and prepares its backups. It works on any node. Thread-safe.
 */
public interface ShardAdmin {
    /**
     * Reads the placement map, which needs a quorum of the placement group.
     *
     * @param timeout how long to keep trying
     * @return the map
     */
    CompletionStage<Placement> placement(Duration timeout);

    /** {@return this node's part in the service, without contacting another node} */
    LocalShards local();

    /**
     * Returns the admin API of one shard's group. It can replace a lost disk, and transfer leadership until the service
     * next balances it. Other membership changes fail with a {@link DeclinedException}; use {@link #drain} instead.
     *
     * @param shard the shard's number, from 0
     * @return the API
     * @throws IndexOutOfBoundsException if there is no such shard
     */
    GroupAdmin shard(int shard);

    /**
     * Begins to move all replicas off a node. It receives none until {@link #cancelDrain}, even after a restart.
     *
     * @param node the node's name
     * @param timeout how long to keep trying to record the request
     * @return a stage that completes when the request is recorded; the node is empty once it is
     *     {@link Placement.NodeState#DRAINED}. Fails with a {@link DeclinedException} if the node is unknown, or fewer
     *     nodes than the replication factor would remain
     */
    CompletionStage<Void> drain(String node, Duration timeout);

    /**
     * Lets a node receive replicas again.
     *
     * @param node the node's name
     * @param timeout how long to keep trying
     * @return a stage that completes when the request is recorded
     */
    CompletionStage<Void> cancelDrain(String node, Duration timeout);

    /**
     * Stops or resumes moving leaderships to this node, for example before its restart. A restart resumes it.
     *
     * @param avoid true to stop
     */
    void avoidLeadership(boolean avoid);

    /**
     * Pauses the delivery of commands between shards, so that backups of all shards form a consistent cut. Callers'
     * commands are still applied. Call it again with the same id to extend the pause.
     *
     * @param id identifies this pause
     * @param lease the time after which each shard resumes by itself
     * @param timeout how long to keep trying
     * @return a stage that completes when all shards have paused
     */
    CompletionStage<Void> pauseDeliveries(UUID id, Duration lease, Duration timeout);

    /**
     * Ends a pause.
     *
     * @param id the pause
     * @param timeout how long to keep trying
     * @return empty if every shard was paused without interruption since the first {@link #pauseDeliveries}; otherwise
     *     why backups taken meanwhile are not a consistent cut
     */
    CompletionStage<Optional<String>> resumeDeliveries(UUID id, Duration timeout);

    /**
     * Purges every shard, as {@link GroupAdmin#purge} describes.
     *
     * @param timeout how long to wait for all shards together
     * @return what can still hold deleted data, once every member of every shard is done
     */
    CompletionStage<PurgeResult> purge(Duration timeout);
}
