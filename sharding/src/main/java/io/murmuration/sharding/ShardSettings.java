package io.murmuration.sharding;

/**
 * The size of a sharded service, which is fixed when the service is created.
 *
 * @param shards the number of shards, 1 to {@link ShardedGroup#SHARDS_MAX}
 * @param replicationFactor the number of replicas of each shard, 1 to {@link ShardedGroup#REPLICAS_MAX}
 */
public record ShardSettings(int shards, int replicationFactor) {
    /** Throws an {@link IllegalArgumentException} if a value is out of range. */
    public ShardSettings {
        requireRange("number of shards", shards, ShardedGroup.SHARDS_MAX);
        requireRange("replication factor", replicationFactor, ShardedGroup.REPLICAS_MAX);
    }

    /** {@return settings with this number of shards, and three replicas of each} */
    public static ShardSettings ofShards(int shards) {
        return new ShardSettings(shards, 3);
    }

    /** {@return a copy with this number of replicas of each shard} */
    public ShardSettings withReplicationFactor(int replicas) {
        return new ShardSettings(shards, replicas);
    }

    private static void requireRange(String name, int value, int max) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException("The " + name + " is " + value + "; it must be 1 to " + max + ".");
        }
    }
}
