package io.murmuration.sharding.shard;

import io.murmuration.machine.spi.StateWrapper;

/**
 * The state of a shard's group.
 *
 * @param mailbox its sequence numbers and pauses
 */
public record ShardState<S>(Mailbox mailbox, S content) implements StateWrapper<S> {
    @Override
    public ShardState<S> withContent(S next) {
        return new ShardState<>(mailbox, next);
    }
}
