/**
 * What all groups of a node share: the root actor, addresses, heartbeat batching and failure detection.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.node;

import org.jspecify.annotations.NullMarked;
