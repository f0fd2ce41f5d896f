/**
 * The client side of a group: the API implementations, and the gateway actor that routes their requests.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.gateway;

import org.jspecify.annotations.NullMarked;
