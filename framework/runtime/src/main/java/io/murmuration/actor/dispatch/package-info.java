/**
 * Threads: the event loops that run the protocol, and the pools that keep slow application code off them.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.dispatch;

import org.jspecify.annotations.NullMarked;
