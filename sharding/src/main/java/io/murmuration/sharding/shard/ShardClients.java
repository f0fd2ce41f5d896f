package io.murmuration.sharding.shard;

import io.murmuration.machine.Command;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** This node's way to the groups of a service's shards. Thread-safe. */
public interface ShardClients {
    /**
     * Sends a command to a shard, like {@link io.murmuration.GroupClient#ask(Command, Duration)}. Never blocks.
     *
     * @param timeout how long to keep trying
     */
    <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout);
}
