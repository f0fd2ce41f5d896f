/**
 * Delivery between nodes: fixed paths over Pekko remoting, and Murmuration's own TCP links.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.transport;

import org.jspecify.annotations.NullMarked;
