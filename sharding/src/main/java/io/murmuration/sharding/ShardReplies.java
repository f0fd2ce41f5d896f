package io.murmuration.sharding;

import java.util.List;

/**
 * The replies of all shards to one query. <b>They are not one snapshot:</b> each shard answered at a different time, so
 * a sum over them can miss or double a value that was on its way between two shards.
 *
 * @param perShard the reply of each shard, by its number
 * @param <R> the type of one shard's reply
 */
public record ShardReplies<R>(List<R> perShard) {
    /** Copies the list. */
    public ShardReplies {
        perShard = List.copyOf(perShard);
    }
}
