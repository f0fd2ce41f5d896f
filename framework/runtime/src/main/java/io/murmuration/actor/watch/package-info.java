/**
 * The streams of changes, states and leadership.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.watch;

import org.jspecify.annotations.NullMarked;
