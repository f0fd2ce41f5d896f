/**
 * The state machine of one shard, and the commands that shards send to each other. Internal. The names of its records,
 * their components and its enum constants are stored in logs and snapshots.
 */
@NullMarked
package io.murmuration.sharding.shard;

import org.jspecify.annotations.NullMarked;
