/**
 * Runs the waiters of a Gateway. The simulator runs it too, so it uses neither Pekko nor a clock.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.actor.wait;

import org.jspecify.annotations.NullMarked;
