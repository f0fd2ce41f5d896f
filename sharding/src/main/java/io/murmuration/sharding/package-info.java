/**
 * Spreads a state machine over many groups by key, and places their replicas on the nodes of a Pekko cluster. Start at
 * {@link io.murmuration.sharding.ShardedGroup}. The subpackages are internal.
 */
@NullMarked
package io.murmuration.sharding;

import org.jspecify.annotations.NullMarked;
