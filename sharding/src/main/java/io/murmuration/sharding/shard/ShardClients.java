package io.murmuration.sharding.shard;

import io.murmuration.machine.Command;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** This node's way to the groups of a service's shards. Thread-safe. */
public interface ShardClients {
    /**
     * Sends a command to a shard, like {@link io.murmuration.GroupClient#ask(Command, Duration)}. Never blocks.
     *
     * @param shard the shard's number
     * @param command a command of the shard's machine
     * @param timeout how long to keep trying
     * @param <R> the type of the reply
     * @return the reply
     */
    <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout);
}
