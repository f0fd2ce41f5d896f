package io.murmuration.tool.data;

import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.client.RemoteCommand;

/**
 * The groups that hold an application's data.
 *
 * @param shards 0 for a group that is not sharded
 */
record Layout(String name, int shards, int replicationFactor) {
    static final int DEFAULT_REPLICAS = 3;

    Layout {
        if (!RemoteCommand.isGroupName(name)) {
            throw CommandException.unusable(
                    "The name \"" + name + "\" is invalid; use letters, digits, hyphens and underscores.");
        }
        if (shards != 0) {
            requireShards(shards);
        }
        if (replicationFactor < 1 || replicationFactor > ShardedGroup.REPLICAS_MAX) {
            throw CommandException.unusable(
                    "The replication factor must be from 1 to " + ShardedGroup.REPLICAS_MAX + ".");
        }
    }

    static int requireShards(int shards) {
        if (shards < 1 || shards > ShardedGroup.SHARDS_MAX) {
            throw CommandException.unusable("The number of shards must be from 1 to " + ShardedGroup.SHARDS_MAX + ".");
        }
        return shards;
    }

    boolean isSharded() {
        return shards > 0;
    }

    int groups() {
        return Math.max(1, shards);
    }

    String describe() {
        return isSharded()
                ? "service " + name + " with " + shards + (shards == 1 ? " shard" : " shards")
                : "group " + name;
    }
}
