package io.murmuration.tool.data;

import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.client.RemoteCommand;
import java.util.List;

/**
 * The groups that hold an application's data.
 *
 * @param shards 0 for a group that is not sharded
 * @param partitions the rule that places the entities, which only a service has
 */
record Layout(String name, int shards, int replicationFactor, Partitions partitions) {
    static final int DEFAULT_REPLICAS = 3;

    Layout {
        partitions = shards == 0 ? Partitions.NONE : partitions;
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

    static Layout ofGroup(String name) {
        return new Layout(name, 0, DEFAULT_REPLICAS, Partitions.NONE);
    }

    static Layout of(BackupManifest manifest) {
        return new Layout(manifest.service(), manifest.shards(), manifest.replicationFactor(), manifest.partitions());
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

    /** Those of a service end with its placement group. */
    List<String> groupNames() {
        return isSharded() ? BackupManifest.groupNames(name, shards, partitions) : List.of(name);
    }

    /** Whether each entity has the same shard in both. */
    boolean placesLike(Layout other) {
        return groups() == other.groups() && (groups() == 1 || partitions.equals(other.partitions));
    }

    String describe() {
        return isSharded()
                ? "service " + name + " with " + shards + (shards == 1 ? " shard" : " shards")
                        + (partitions.isDeclared() ? " and " + partitions : "")
                : "group " + name;
    }
}
