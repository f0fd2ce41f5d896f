/**
 * Runs the waiters of a Gateway. The simulator runs it too, so it uses neither Pekko nor a clock.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.wait;

import org.jspecify.annotations.NullMarked;
