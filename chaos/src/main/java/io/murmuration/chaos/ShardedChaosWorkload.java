package io.murmuration.chaos;

import io.murmuration.Group;
import io.murmuration.sharding.ShardedGroup;
import java.util.List;

/**
 * A sharded service to test, and the commands to send to it. Each shard is checked like a group, and each sent command
 * must be applied exactly once.
 *
 * <p>No command of the workload may equal one that a fold sends, and the folds must stop sending once the workload has.
 *
 * @param <S> the type of one shard's state
 */
public interface ShardedChaosWorkload<S> extends ChaosWorkload {
    /**
     * Defines the service that every node starts.
     *
     * @return the service, with its effect handlers
     */
    ShardedGroup<S> service();

    /**
     * Checks an invariant over all shards, once every sent command is delivered.
     *
     * @param states the last state of each shard, by its number
     * @return false to fail the run
     */
    default boolean holdsAtEnd(List<S> states) {
        return true;
    }

    /** {@return the definition of each shard, under the service's name} */
    @Override
    default Group<S> group() {
        ShardedGroup<S> service = service();
        return new Group<>(service.name(), service.machine(), service.handlers(), service.delivery());
    }
}
