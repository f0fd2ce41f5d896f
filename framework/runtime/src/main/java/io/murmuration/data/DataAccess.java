package io.murmuration.data;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a group or service offers to purges and to the display of entities. A single group is shard 0. Thread-safe. */
public interface DataAccess {
    int shards();

    default int shardOf(String key) {
        return 0;
    }

    /** False if an entity may be in any shard, or in several, instead of in that of its key. */
    default boolean routesByEntityKey() {
        return true;
    }

    /** The nodes that may hold, or may have held, a shard. */
    default Collection<String> hosts() {
        return List.of();
    }

    /** Waits until the running nodes have erased the replicas that have moved away from them. */
    default CompletionStage<?> awaitErased(Duration timeout) {
        return CompletableFuture.completedFuture(true);
    }

    /** The monotonic clock. */
    long nanos();

    /** Runs the first phase of a purge in a shard, or with an id for the journals the second. */
    CompletionStage<Purge.Phase> purge(int shard, @Nullable UUID scrub, Duration timeout, Consumer<String> progress);

    /** Runs a linearizable read, and returns its JSON. */
    CompletionStage<byte[]> inspect(int shard, OperatorQuery query, Duration timeout);
}
